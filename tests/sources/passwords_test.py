#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Which password the remote API gets, and that no unverified server gets one."""
import base64
import contextlib
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import harness
import servers
from bad_servers import good

LOGIN = {"BALLAST_RAPI_USER": "me", "BALLAST_RAPI_PASSWORD": "secret"}


class Passwords(unittest.TestCase):
    def setUp(self):
        self.stack = contextlib.ExitStack()
        self.addCleanup(self.stack.close)
        self.work = pathlib.Path(self.stack.enter_context(tempfile.TemporaryDirectory()))
        self.own = servers.make_certificate(self.work, "ganeti.example.com")
        self.trust = ["--rapi-ca", self.own[0], "--rapi-any-name"]
        (self.work / "user").write_text("me secret\n")
        self.logins = set()

    def serve(self, certificate):
        def answer(handler):
            header = handler.headers.get("Authorization")
            login = header and base64.b64decode(header.split()[1]).decode()
            self.logins.add(login)
            return (401, {}, b"") if login == "me:wrong" else good(handler)

        return self.stack.enter_context(servers.web(answer, certificate=certificate))

    def ask(self, address, *words, tool="hinfo", status=0, **variables):
        """Returns the logins that the server got. None stands for a request without one."""
        self.logins.clear()
        source = [address] if tool == "hscan" else ["-m", address]
        variables |= {"HOME": str(self.work), "GANETI_ROOTDIR": str(self.work)}
        done = harness.run(tool, *source, *words, status=status, cwd=self.work, env=variables)
        self.output = done.stdout + done.stderr
        self.assertNotRegex(self.output, "secret|wrong|Warning")
        return self.logins

    def install_rapi_pem(self, *files):
        path = self.work / "var/lib/ganeti/rapi.pem"
        path.parent.mkdir(parents=True)
        path.write_text("".join(file.read_text() for file in files))

    def expect_nothing_sent(self, scheme, address, *words):
        def expect(url, *more, status=1, **options):
            self.assertEqual(self.ask(url, *words, *more, status=status, **options), set())
            self.assertIn("--rapi-ca", self.output)

        expect(f"{scheme}me:secret@{address}")
        expect(scheme + address, "--rapi-user-file=user")
        expect(scheme + address, **LOGIN)
        expect(scheme + address, tool="hscan", status=(1, 2), **LOGIN)
        (self.work / ".netrc").write_text("machine 127.0.0.1 login me password secret\n")
        expect(scheme + address)
        expect(f"{scheme}me@{address}")
        (self.work / ".netrc").unlink()

    def test_unknown_certificate(self):
        address = self.serve(self.own)
        for scheme in ("https://", ""):
            self.expect_nothing_sent(scheme, address)
        self.expect_nothing_sent("https://", address, "--rapi-any-name")

    def test_plain_http(self):
        address = self.serve(None)
        for scheme in ("http://", "HTTP://"):
            self.expect_nothing_sent(scheme, address, *self.trust)
        self.assertEqual(self.ask(address, status=1, **LOGIN), set())

    def test_trusted_certificate(self):
        address = self.serve(self.own)
        for scheme in ("https://", "HTTPS://", ""):
            self.assertEqual(self.ask(scheme + address, *self.trust, **LOGIN), {"me:secret"})
        self.assertEqual(self.ask(address, "--rapi-ca", self.own[0], status=1, **LOGIN), set())
        self.assertIn("--rapi-any-name", self.output)

    def test_certificate_of_the_local_cluster(self):
        other = servers.make_certificate(self.work, "other.example.com")
        self.install_rapi_pem(self.own[1], self.own[0])
        address = self.serve(self.own)
        self.assertEqual(self.ask(address, **LOGIN), {"me:secret"})
        self.assertEqual(self.ask(address, "--rapi-ca", other[0], "--rapi-any-name", status=1, **LOGIN), set())
        self.expect_nothing_sent("https://", self.serve(other))

    def test_issuer_of_the_local_certificate_vouches_for_no_other_host(self):
        issuer = servers.make_certificate(self.work, "authority")
        local, other = (servers.make_certificate(self.work, name, issuer) for name in ("local.example.com", "other.example.com"))
        self.install_rapi_pem(local[0], issuer[0], local[1])
        self.assertEqual(self.ask(self.serve(local), **LOGIN), {"me:secret"})
        self.expect_nothing_sent("https://", self.serve(other))

    def test_reading_without_a_password(self):
        (self.work / ".netrc").write_text("default login me password secret\n")
        plain = self.serve(None)
        for address in (f"https://{self.serve(self.own)}", f"http://{plain}", plain):
            self.assertEqual(self.ask(address), {None})

    def test_only_the_hosts_entry_of_netrc_is_used(self):
        address = self.serve(self.own)
        own = "machine 127.0.0.1 login me password secret\n"
        for user, text, login in (("", f"machine other.example login x password y\n{own}default login x password y", "me:secret"),
                                  ("", f"default login x password y\n{own}", "me:secret"),
                                  ("", 'machine 127.0.0.1\n  password "a b"\n  login me', "me:a b"),
                                  ("", f"# {own}macdef init\n{own}\ndefault login x password y", None),
                                  ("", "machine 127.0.0.1 login me\ndefault login me password y", "me:"),
                                  ("you@", f"{own}machine 127.0.0.1 login you password yours", "you:yours"),
                                  ("you@", f"{own}default login you password y", "you:")):
            with self.subTest(text):
                (self.work / ".netrc").write_text(text)
                self.assertEqual(self.ask(f"https://{user}{address}", *self.trust), {login})

    def test_address_precedes_file_and_environment(self):
        address = self.serve(self.own)
        (self.work / "user").write_text("me wrong\n")
        words = [*self.trust, "--rapi-user-file=user"]
        self.assertEqual(self.ask(address, *words, status=1, **LOGIN), {"me:wrong"})
        self.assertIn("HTTP status 401: the user or password was rejected; check --rapi-user-file", self.output)
        self.assertEqual(self.ask(f"https://me:secret@{address}", *words, **LOGIN), {"me:secret"})
        self.ask(f"https://me:wrong@{address}", *self.trust, status=1)
        self.assertIn(f"https://me:***@{address}", self.output)

    def test_any_character_of_a_password_reaches_the_server(self):
        address = self.serve(self.own)
        for password in ("se/cret", "1/2", "a?b", "a#b", "se@cret", "a:b", "/"):
            self.assertEqual(self.ask(f"https://me:{password}@{address}", *self.trust), {f"me:{password}"})


if __name__ == "__main__":
    harness.main()
