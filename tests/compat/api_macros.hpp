// SPDX-License-Identifier: BSD-2-Clause
// How the frozen programs under releases/ use a declaration. They are compiled and linked, and the
// functions in them are never called.
#pragma once

#include <span>
#include <type_traits>

template <class T>
T&& any() {
  // Unlike abort(), this does not let the compiler drop the calls that the linker must resolve.
  static std::remove_reference_t<T>* volatile nowhere = nullptr;
  return static_cast<T&&>(*nowhere);  // NOLINT(clang-analyzer-*): never executed
}

#define BALLAST_UNPACK(...) __VA_ARGS__
#define USE(...) static_cast<void>(__VA_ARGS__)
// This fails once the function has an overload.
#define HAS_ADDRESS(...) static_assert(sizeof(&__VA_ARGS__) > 0)
// This fails once the struct has another field.
#define UNPACKS(type, ...) \
  { [[maybe_unused]] auto&& [__VA_ARGS__] = any<BALLAST_UNPACK type>(); }
#define FIELDS_IN_ORDER(...) static_assert(sizeof(__VA_ARGS__) > 0)
#define HAS_TYPE(name, ...) \
  static_assert(std::is_same_v<decltype(BALLAST_UNPACK name), __VA_ARGS__>)
#define RETURNS(call, ...)     \
  HAS_TYPE(call, __VA_ARGS__); \
  USE call
