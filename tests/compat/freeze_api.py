# SPDX-License-Identifier: BSD-2-Clause
"""Writes a C++ program that uses every public declaration of the installed headers, with the macros of api_macros.hpp."""
import collections
import re
import subprocess

from clang.cindex import AccessSpecifier, AvailabilityKind, CursorKind, Index, RefQualifierKind
from headers import INTERNAL_HEADERS

RECORDS = (CursorKind.STRUCT_DECL, CursorKind.CLASS_DECL)
TEMPLATES = (CursorKind.CLASS_TEMPLATE, CursorKind.FUNCTION_TEMPLATE, CursorKind.TYPE_ALIAS_TEMPLATE_DECL)
FUNCTIONS = (CursorKind.FUNCTION_DECL, CursorKind.CXX_METHOD)
# Callers unpack structs of up to this many fields with structured bindings, so these may get no further field.
SMALL_STRUCT = 4


def spelled(cpp_type):
    return cpp_type.get_canonical().spelling.replace("18446744073709551615", "std::dynamic_extent")


def argument_lists(function):
    """The full list, and the shortest one that default arguments allow."""
    parameters = list(function.get_arguments())
    required = [parameter for parameter in parameters if "=" not in [token.spelling for token in parameter.get_tokens()]]
    return dict.fromkeys(", ".join(f"any<{spelled(parameter.type)}>()" for parameter in chosen) for chosen in (parameters, required))


def callee_of(function, scope):
    if function.kind == CursorKind.FUNCTION_DECL or function.is_static_method():
        return f"{scope}::{function.spelling}"
    reference = "&&" if function.type.get_ref_qualifier() == RefQualifierKind.RVALUE else "&"
    return f"any<{'const ' if function.is_const_method() else ''}{scope}{reference}>().{function.spelling}"


def record_uses(record, name):
    yield f"USE(sizeof({name}));"
    members = list(record.get_children())
    fields = [member for member in members if member.kind == CursorKind.FIELD_DECL]
    is_aggregate = all(field.access_specifier == AccessSpecifier.PUBLIC for field in fields) and not any(
        member.kind in (CursorKind.CONSTRUCTOR, CursorKind.CXX_BASE_SPECIFIER) for member in members)
    if fields and is_aggregate:
        yield f"FIELDS_IN_ORDER({name}{{{', '.join(f'any<decltype({name}::{field.spelling})>()' for field in fields)}}});"
    if is_aggregate and 0 < len(fields) <= SMALL_STRUCT:
        yield f"UNPACKS(({name}), {', '.join('abcd'[:len(fields)])});"
    yield from uses_below(record, name)


def uses_of(cursor, scope):
    name, kind = f"{scope}::{cursor.spelling}", cursor.kind
    if kind == CursorKind.NAMESPACE:
        yield from uses_below(cursor, name)
    elif kind in RECORDS and cursor.is_definition():
        yield from record_uses(cursor, name)
    elif kind == CursorKind.ENUM_DECL:
        yield from (f"static_assert(static_cast<long>({name}::{item.spelling}) == {item.enum_value});"
                    for item in cursor.get_children() if item.kind == CursorKind.ENUM_CONSTANT_DECL)
    elif kind in (CursorKind.FIELD_DECL, CursorKind.VAR_DECL):
        yield f"HAS_TYPE(({name}), {spelled(cursor.type)});"
    elif kind == CursorKind.TYPE_ALIAS_DECL:
        yield f"static_assert(std::is_same_v<{name}, {spelled(cursor.underlying_typedef_type)}>);"
    elif kind in FUNCTIONS:
        yield f"HAS_ADDRESS({name});"
        yield from (f"RETURNS(({callee_of(cursor, scope)}({arguments})), {spelled(cursor.result_type)});" for arguments in argument_lists(cursor))
    elif kind == CursorKind.CONSTRUCTOR and not cursor.semantic_parent.is_abstract_record():
        yield from (f"USE({scope}({arguments}));" for arguments in argument_lists(cursor))
    elif kind in TEMPLATES and cursor.semantic_parent.kind == CursorKind.NAMESPACE:
        yield f"{{ using {name}; }}"


def uses_below(parent, scope):
    for cursor in parent.get_children():
        is_hidden = cursor.access_specifier in (AccessSpecifier.PRIVATE, AccessSpecifier.PROTECTED)
        # A member that is defined outside its class was already seen inside it.
        is_member = cursor.semantic_parent is not None and cursor.semantic_parent.get_usr() == parent.get_usr()
        if is_member and cursor.spelling and not is_hidden and cursor.availability == AvailabilityKind.AVAILABLE:
            yield from uses_of(cursor, scope)


def overloaded_uses(root):
    """The lines that would take the address of an overloaded name, which no caller can have done without a cast."""
    declarations = collections.defaultdict(set)

    def visit(parent, scope):
        for child in parent.get_children():
            if child.kind == CursorKind.NAMESPACE or child.kind in RECORDS:
                if scope or child.spelling == "ballast":
                    visit(child, f"{scope}::{child.spelling}")
            elif child.kind in (*FUNCTIONS, CursorKind.FUNCTION_TEMPLATE, CursorKind.USING_DECLARATION):
                declarations[f"{scope}::{child.spelling}"].add(child.get_usr())

    visit(root, "")
    return {f"HAS_ADDRESS({name});" for name, found in declarations.items() if len(found) > 1 or "::operator" in name}


def program(include):
    headers = sorted(header for header in include.rglob("*.hpp") if header.relative_to(include).as_posix() not in INTERNAL_HEADERS)
    includes = "".join(f'#include "{header.relative_to(include)}"\n' for header in headers)
    builtins = subprocess.run(["clang++", "-print-resource-dir"], capture_output=True, text=True, check=True).stdout.strip()
    unit = Index.create().parse("all.cpp", ["-std=c++20", f"-I{include}", f"-resource-dir={builtins}"], [("all.cpp", includes)])
    errors = [str(diagnostic) for diagnostic in unit.diagnostics if diagnostic.severity >= diagnostic.Error]
    if errors:
        raise SystemExit("\n".join(errors))
    by_header, overloaded = {}, overloaded_uses(unit.cursor)
    for cursor in unit.cursor.get_children():
        if cursor.kind == CursorKind.NAMESPACE and cursor.spelling == "ballast" and cursor.location.file.name in map(str, headers):
            header = re.sub(r"\W", "_", cursor.location.file.name.removeprefix(f"{include}/"))
            by_header.setdefault(header, {}).update(dict.fromkeys(use for use in uses_of(cursor, "") if use not in overloaded))
    bodies = "".join(f"\nvoid uses_{header}() {{\n" + "".join(f"  {use}\n" for use in uses) + "}\n" for header, uses in by_header.items())
    return f'// Written by freeze.py. Do not edit.\n#include "compat/api_macros.hpp"\n{includes}{bodies}\nint main() {{}}\n'.replace("<::", "< ::")
