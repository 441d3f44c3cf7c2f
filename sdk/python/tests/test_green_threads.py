"""Needs gevent and eventlet, but no cluster."""

import subprocess
import sys
import unittest

PATCHES = {
    "gevent": "import gevent.monkey; gevent.monkey.patch_all()",
    "eventlet": "import eventlet; eventlet.monkey_patch()",
}
CREATE = "import althing; client = althing.Client('http://127.0.0.1:1', timeout=1)"


class GreenThreadsTest(unittest.TestCase):
    def test_a_patch_before_or_after_the_creation_of_a_client_is_rejected(self):
        for library, patch in PATCHES.items():
            for program in (f"{patch}; {CREATE}", f"{CREATE}; {patch}"):
                with self.subTest(program):
                    command = [sys.executable, "-c", program + "; client.get('key')"]
                    errors = subprocess.run(command, capture_output=True, text=True, timeout=60).stderr
                    self.assertIn(f"does not support the monkey patching of {library}", errors)
