"""The local copy of a configuration, and the reports that halt canaries. See test_client.py for the cluster."""

import base64
import contextlib
import logging
import tempfile
import unittest
from pathlib import Path

from test_client import ENDPOINT, release, until

import althing
from althing.v1 import config_pb2 as pb


def copy_of(name, extension=".config"):
    return Path(f"default%2Fshop%2Fdefault%2Fdefault%2F{name}{extension}")


class ConfigTest(unittest.TestCase):
    def setUp(self):
        self.enterContext(contextlib.chdir(self.enterContext(tempfile.TemporaryDirectory())))
        self.client = self.enterContext(althing.Client(ENDPOINT, timeout=60))

    def start_canary(self, name, text):
        request = pb.StartCanaryRequest(
            namespace={"application": "shop", "name": name},
            file={"format": "TEXT", "text": text},
            rule={"percent": 100},
            halt_after_failures=1,
        )
        self.client.call("Configs.StartCanary", request, pb.ConfigChangeResponse)

    def describe(self, name):
        request = pb.DescribeNamespaceRequest(namespace={"application": "shop", "name": name})
        return self.client.call("Configs.Describe", request, pb.NamespaceDescription)

    def test_the_local_copy_is_encrypted_and_signed(self):
        def start(name="secrets", secret="key"):
            def parse(text):
                return int(text.removeprefix("hunter"))

            with self.client.follow("shop", name, parse, folder=".", secret=secret) as view:
                return view.value

        copy_of("secrets", ".txt").write_text("hunter1")
        release(self.client, "secrets", "hunter2")
        start()
        saved = copy_of("secrets").read_bytes()
        self.assertEqual([file.stat().st_mode & 0o777 for file in Path().iterdir()], [0o600])
        self.assertNotIn(b"hunter2", saved)

        release(self.client, "secrets", "unusable")
        self.enterContext(self.assertLogs("althing"))
        self.assertEqual(start(), 2)
        self.assertRaises(ValueError, start, secret="other")
        copy_of("other").write_bytes(saved)
        self.assertRaises(althing.NotFoundError, start, name="other")
        for damaged in (saved[:-20] + bytes([saved[-20] ^ 1]) + saved[-19:], saved[:30], b""):
            copy_of("secrets").write_bytes(damaged)
            self.assertRaisesRegex(ValueError, "unusable", start)

    def test_a_copy_of_the_java_sdk_is_read(self):
        golden = Path(__file__).resolve().parents[2] / "suite/local-copy.base64"
        copy_of("golden").write_bytes(base64.b64decode(golden.read_text()))
        self.assertEqual(
            self.client.follow("shop", "golden", str, folder=".", secret="sésame").value, "written by Java"
        )

    def test_a_release_that_cannot_be_parsed_halts_its_canary(self):
        release(self.client, "running", "1")
        with self.client.follow("shop", "running", int) as view, self.assertLogs("althing", logging.ERROR) as logs:
            until(lambda: [report.status for report in self.describe("running").reports] == [pb.APPLIED])
            self.start_canary("running", "hunter2")
            until(lambda: self.describe("running").canaries[0].halt_reason)
            self.assertEqual(view.value, 1)
        self.assertIn("ValueError: invalid literal", logs.output[0])
        until(lambda: not self.describe("running").reports)

    def test_a_canary_that_prevents_a_start_halts(self):
        release(self.client, "starting", "1")
        self.start_canary("starting", "hunter2")
        self.assertRaises(ValueError, self.client.follow, "shop", "starting", int)
        reason = self.describe("starting").canaries[0].halt_reason
        self.assertIn("ValueError", reason)
        self.assertNotIn("hunter2", reason)
