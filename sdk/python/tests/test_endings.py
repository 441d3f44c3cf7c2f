"""The endings that the generated suite cannot express in all languages. See test_client.py for the cluster."""

import asyncio
import logging
import queue
import signal
import socket
import subprocess
import sys
import textwrap
import threading
import unittest
from unittest import mock

from test_client import ENDPOINT, NOWHERE, create_topic, until

import althing
from althing.v1 import messaging_pb2 as pb

PRELUDE = f"""
import asyncio, os, signal, sys, threading, time, althing
ENDPOINT, NAME = {ENDPOINT!r}, sys.argv[1]
althing._worker._STOP_SECONDS = 0.05
signal.signal(signal.SIGINT, signal.default_int_handler)
"""


class EndingsTest(unittest.TestCase):
    """Each test has a topic with one message, and a group in which a lost attempt leaves a dead letter."""

    def setUp(self):
        self.client = self.enterContext(althing.Client(ENDPOINT, timeout=60))
        self.name = self._testMethodName
        create_topic(self.client, self.name)
        group = pb.SaveGroupRequest(group={"name": self.name, "max_attempts": 1})
        self.client.call("Messaging.SaveGroup", group, pb.MessagingChangeResponse)
        self.client.publish(self.name, "only")

    def run_program(self, source):
        command = [sys.executable, "-c", PRELUDE + textwrap.dedent(source), self.name]
        return subprocess.run(command, capture_output=True, text=True, timeout=60)

    def assert_attempt_is_left(self):
        request = pb.TakeRequest(topic=self.name, group=self.name, wait_millis=30_000)
        self.assertEqual(len(self.client.call("Messaging.Take", request, pb.TakeResponse).messages), 1)

    def test_ctrl_c_during_a_stuck_handler_costs_no_attempt(self):
        program = self.run_program("""
            def handle(message):
                os.kill(os.getpid(), signal.SIGINT)
                time.sleep(600)

            althing.Client(ENDPOINT).consume(NAME, NAME, handle).wait()
        """)
        self.assertEqual(program.returncode, -signal.SIGINT, program.stderr)
        self.assert_attempt_is_left()

    def test_an_event_loop_that_ends_with_an_open_consumer_costs_no_attempt(self):
        async def main():
            begun = asyncio.Event()

            async def handle(message):
                begun.set()
                await asyncio.Event().wait()

            althing.aio.Client(ENDPOINT).consume(self.name, self.name, handle)
            await begun.wait()

        asyncio.run(main())
        self.assert_attempt_is_left()

    def test_an_event_loop_that_ends_during_a_stop_costs_no_attempt(self):
        async def main():
            client, stopping = althing.aio.Client(ENDPOINT), asyncio.Event()

            async def handle(message):
                await client.close()
                await client.get(self.name)
                stopping.set()
                await asyncio.Event().wait()

            client.consume(self.name, self.name, handle)
            await stopping.wait()

        asyncio.run(main())
        self.assert_attempt_is_left()

    def test_a_signal_that_arrives_within_an_async_handler_ends_the_program(self):
        program = self.run_program("""
            async def handle(message):
                signal.raise_signal(signal.SIGTERM)

            async def main():
                async with althing.aio.Client(ENDPOINT) as client:
                    await client.consume(NAME, NAME, handle).wait()

            signal.signal(signal.SIGTERM, lambda *_: sys.exit(7))
            asyncio.run(main())
        """)
        self.assertEqual(program.returncode, 7, program.stderr)
        self.assert_attempt_is_left()

    def test_a_handler_whose_thread_pool_has_shut_down_stops_its_consumer(self):
        program = self.run_program("""
            async def main():
                async with althing.aio.Client(ENDPOINT) as client:
                    await client.consume(NAME, NAME, lambda message: asyncio.to_thread(print)).wait()

            def run():
                threading.main_thread().join()
                asyncio.run(main())

            import concurrent.futures.thread
            threading.Thread(target=run).start()
        """)
        self.assertIn("let the main thread wait for the worker", program.stderr)
        self.assert_attempt_is_left()

    def test_a_forked_child_gets_errors_instead_of_a_hang(self):
        program = self.run_program("""
            blocking = althing.Client(ENDPOINT)
            view = blocking.discover(NAME)
            client, loop = althing.aio.Client(ENDPOINT), asyncio.new_event_loop()
            loop.run_until_complete(client.get(NAME))
            if child := os.fork():
                os.waitpid(child, 0)
                sys.exit()
            for use in (
                lambda: blocking.get(NAME),
                lambda: view.value,
                lambda: asyncio.run(client.get(NAME)),
                lambda: althing.aio.Client(ENDPOINT),
            ):
                try:
                    use()
                except RuntimeError as error:
                    print(error, flush=True)
            # Threads that gRPC has restarted would abort the child now and then.
            print("threads:", len(os.listdir("/proc/self/task")) if sys.platform == "linux" else 1, flush=True)
            os._exit(0)
        """)
        self.assertIn("threads: 1\n", program.stdout, program.stderr)
        self.assertEqual(program.stdout.count("this process was forked"), 4, program.stderr)

    def test_a_second_event_loop_is_rejected(self):
        client = althing.aio.Client(ENDPOINT)
        with asyncio.Runner() as first:
            first.run(client.get("key"))
            self.assertRaisesRegex(RuntimeError, "another event loop", asyncio.run, client.get("key"))
            first.run(client.close())

    def test_a_handler_can_close_its_client(self):
        closing = althing.Client(ENDPOINT, timeout=60)

        def handle(message, step):
            closing.close()
            step.put(self.name, "done")

        with closing:
            closing.process(self.name, self.name, handle).wait()
        self.assertEqual(self.client.get(self.name), b"done")

    def test_an_async_handler_that_a_stop_cuts_short_costs_no_attempt(self):
        async def main():
            begun = asyncio.Event()

            async def handle(message):
                begun.set()
                await asyncio.Event().wait()

            async with althing.aio.Client(ENDPOINT) as client, client.consume(self.name, self.name, handle):
                await begun.wait()

        with mock.patch("althing._worker._STOP_SECONDS", 0.05):
            asyncio.run(main())
        self.assert_attempt_is_left()

    def test_a_step_that_only_meets_conflicts_costs_no_attempt(self):
        stopping = althing.Client(ENDPOINT, timeout=60)

        def handle(message, step):
            step.put("copy", str(step.get(self.name)))
            self.client.put(self.name, "changed meanwhile")
            # The consumer must not get the message a second time.
            stopping.close()

        with self.assertLogs("althing") as logs, stopping:
            stopping.process(self.name, self.name, handle, processing_time=10).wait()
        self.assertIn("could not commit, so its message is given back", logs.output[0])
        self.assert_attempt_is_left()

    def test_wait_raises_when_the_group_is_deleted(self):
        def delete(message):
            request = pb.DeleteGroupRequest(group=self.name)
            self.client.call("Messaging.DeleteGroup", request, pb.MessagingChangeResponse)

        with self.assertRaises(althing.NotFoundError) as raised:
            self.client.consume(self.name, self.name, delete).wait()
        self.assertEqual(raised.exception.reason, "GROUP_DELETED")

    def test_an_overdue_handler_is_logged_with_the_setting(self):
        finish = threading.Event()
        with self.assertLogs("althing") as logs:
            with self.client.consume(self.name, self.name, lambda _: finish.wait(), processing_time=1):
                until(lambda: any("of 1 s" in line and "processing_time" in line for line in logs.output))
                finish.set()

    def test_an_outage_and_its_end_are_logged_once(self):
        listener = self.enterContext(socket.socket())
        listener.bind(("127.0.0.1", 0))
        address = "127.0.0.1:%d" % listener.getsockname()[1]
        messages = queue.Queue()
        with self.assertLogs("althing", logging.WARNING) as logs:
            with althing.Client([NOWHERE, f"http://{address}"], timeout=60) as client:
                client.consume(self.name, self.name, messages.put)
                until(lambda: logs.output)
                self.assertRaises(TimeoutError, client.wait_for_saga, "missing", wait=0.3)
                listener.listen()
                threading.Thread(target=relay, args=[listener], daemon=True).start()
                messages.get(timeout=60)
        self.assertEqual(len(logs.output), 2, logs.output)
        self.assertRegex(logs.output[0], f"cannot reach the cluster.*{address} was: .*refused")
        self.assertIn("has reached the cluster again", logs.output[1])


def relay(listener):
    """Connects one client to the member."""

    def pipe(source, target):
        try:
            while data := source.recv(65536):
                target.sendall(data)
            target.shutdown(socket.SHUT_WR)
        except OSError:
            # The other side has closed first.
            pass

    host, port = ENDPOINT.removeprefix("http://").split(":")
    with listener.accept()[0] as client, socket.create_connection((host, port)) as member:
        threading.Thread(target=pipe, args=[member, client], daemon=True).start()
        pipe(client, member)
