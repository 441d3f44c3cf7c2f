"""These tests need a new cluster at ALTHING_ENDPOINTS, which PythonSdkTest provides. The suite tests the faults."""

import asyncio
import contextlib
import io
import os
import queue
import re
import sqlite3
import tempfile
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import althing
from althing.v1 import config_pb2, coordination_pb2, messaging_pb2

ENDPOINT = os.environ["ALTHING_ENDPOINTS"]
NOWHERE = "http://127.0.0.1:1"
PAGE = Path(__file__).resolve().parents[3] / "docs/use/python.md"


def create_topic(client, name):
    request = messaging_pb2.SaveTopicRequest(topic={"name": name})
    return client.call("Messaging.SaveTopic", request, messaging_pb2.MessagingChangeResponse)


def release(client, name, text):
    config = {"namespace": {"application": "shop", "name": name}, "file": {"format": "TEXT", "text": text}}
    return client.call(
        "Configs.Publish", config_pb2.PublishConfigRequest(configs=[config]), config_pb2.ConfigChangeResponse
    )


def look(client, lock):
    return client.call("Locks.Look", coordination_pb2.LookRequest(name=lock), coordination_pb2.ResourceState)


def until(condition):
    deadline = time.monotonic() + 60
    while not condition():
        if time.monotonic() > deadline:
            raise AssertionError("the condition has not become true")
        time.sleep(0.01)


class BlockingTest(unittest.TestCase):
    def setUp(self):
        self.enterContext(contextlib.chdir(self.enterContext(tempfile.TemporaryDirectory())))
        self.client = self.enterContext(althing.Client([NOWHERE, ENDPOINT], timeout=60))

    def test_the_examples_of_the_page(self):
        create_topic(self.client, "orders")
        create_topic(self.client, "invoices")
        release(self.client, "limits.json", '{"orders": 100}')
        bank = self.enterContext(contextlib.closing(sqlite3.connect("bank.db")))

        names = {}
        with contextlib.redirect_stdout(io.StringIO()) as output:
            for example in re.findall("```python\n(.*?)```", PAGE.read_text(), re.DOTALL):
                self.assertTrue(example.count("\n") <= 10 or "Barrier" in example, example)
                exec(example.replace("http://127.0.0.1:2379", ENDPOINT), names)
        invoices = queue.Queue()
        with names["client"], self.client.consume("invoices", "test", invoices.put):
            self.assertEqual(invoices.get().text, "order 17")

        self.assertEqual(output.getvalue().split(), ["stock/pears", "100", "10.0.0.7:8080", "True"])
        self.assertEqual(list(self.client.scan("stock/").values.values()), [b"9", b"4", b"3"])
        self.assertEqual(self.client.get("sold"), b"1")
        names["pay"](althing.Call("order-17", "pay", input=b"30"))
        self.assertEqual(bank.execute("SELECT balance FROM account").fetchall(), [(70,)])

    def test_concurrent_transactions_lose_no_update(self):
        def append(transaction):
            transaction.put(f"row/{len(transaction.scan('row/').values)}", "")

        with ThreadPoolExecutor(8) as threads:
            list(threads.map(self.client.transact, [append] * 8))
        self.assertEqual([self.client.get("row/7"), self.client.get("row/8")], [b"", None])

    def test_a_scan_reads_all_pages_and_own_writes(self):
        def fail(transaction):
            transaction.delete("page/0")
            raise KeyError(len(transaction.scan("page/").values))

        self.client.transact(lambda transaction: [transaction.put(f"page/{i}", "") for i in range(1100)])
        self.assertRaisesRegex(KeyError, "1099", self.client.transact, fail)
        self.assertEqual(len(self.client.scan("page/").values), 1100)

    def test_a_forced_release_fences_and_notifies_the_holder(self):
        with self.assertRaisesRegex(althing.LockLostError, "end of the block"), self.client.lock("forced") as lock:
            self.assertRaises(althing.LockedError, self.client.lock, "forced", wait=0.01)
            claimant = look(self.client, "forced").holders[0].claimant
            request = coordination_pb2.ForceReleaseRequest(name="forced", claimant=claimant, token=lock.token)
            self.client.call("Locks.ForceRelease", request, coordination_pb2.ForceReleaseResponse)
            self.assertRaises(althing.LockLostError, self.client.put, "forced", "", held=lock)
            lock.lost.wait()

    def test_an_unusable_release_keeps_the_last_value(self):
        self.assertRaises(althing.NotFoundError, self.client.follow, "shop", "number", int)
        release(self.client, "number", "1")
        values = iter(self.client.follow("shop", "number", int, folder="copy"))
        self.assertEqual(next(values), 1)
        release(self.client, "number", "not a number")
        with self.client.follow("shop", "number", int, folder="copy") as restarted:
            self.assertEqual(restarted.value, 1)
        release(self.client, "number", "2")
        self.assertEqual(next(values), 2)

    def test_a_drained_instance_is_not_picked(self):
        leaving = self.client.register("drained", althing.Instance("10.0.0.1", 1))
        self.client.register("drained", althing.Instance("10.0.0.1", 2))
        service = self.client.discover("drained")
        self.assertTrue(leaving.drain(30))
        self.assertEqual([each.port for each in service.value], [2])

    def test_a_dead_letter_says_why_and_where_it_has_failed(self):
        create_topic(self.client, "failing")
        group = messaging_pb2.SaveGroupRequest(group={"name": "once", "max_attempts": 1})
        self.client.call("Messaging.SaveGroup", group, messaging_pb2.MessagingChangeResponse)
        self.client.publish("failing", "")
        handled = queue.Queue()

        def fail(message):
            handled.put(message)
            raise ValueError("no stock")

        with self.client.consume("failing", "once", fail):
            handled.get()
        request = messaging_pb2.FetchRequest(topic="once.dead-letters", wait_millis=30_000)
        failure = self.client.call("Messaging.Fetch", request, messaging_pb2.FetchResponse).messages[0].failure
        self.assertEqual(failure.error, "ValueError: no stock")
        self.assertIn(f"pid {os.getpid()}", failure.consumer)

    def test_a_step_may_take_longer_than_the_timeout_of_a_request(self):
        def handle(message, step):
            step.get("slow")
            if message.attempt == 1:
                time.sleep(2.2)
            step.put("slow", f"attempt {message.attempt}")

        create_topic(self.client, "slow")
        self.client.publish("slow", "")
        with althing.Client(ENDPOINT, timeout=2) as hasty, self.client.watch("slow", 1) as changes:
            hasty.process("slow", "test", handle)
            self.assertEqual(next(changes).value, b"attempt 1")

    def test_steps_queue_for_two_hot_keys_and_see_them_at_one_revision(self):
        orders, runs, differences = 120, [], set()

        def handle(message, step):
            runs.append(message)
            # A conflict names only the key that is written first, which this handler reads last.
            second, first = (int(step.get(key) or 0) for key in ("pair/second", "pair"))
            differences.add(second - first)
            step.put("pair", str(first + 1))
            step.put("pair/second", str(second + 1))

        create_topic(self.client, "pair")
        for _ in range(orders):
            self.client.publish("pair", "")
        self.client.process("pair", "test", handle, concurrency=8)
        # The time limit is for a stall, and not for the speed of the machine.
        for count in range(10, orders + 1, 10):
            until(lambda: int(self.client.get("pair") or 0) >= count)
        self.assertEqual(self.client.get("pair"), b"%d" % orders)
        self.assertEqual(differences, {0})
        self.assertLessEqual(len(runs), 1.5 * orders)

    def test_another_thread_can_close_a_watch(self):
        with ThreadPoolExecutor() as threads, self.client.watch("quiet") as changes:
            events = threads.submit(list, changes)
            self.client.get("quiet")
        self.assertEqual(events.result(), [])

    def test_errors_say_that_nothing_has_happened(self):
        self.assertRaises(
            althing.NotFoundError,
            self.client.call,
            "Messaging.Fetch",
            messaging_pb2.FetchRequest(topic="missing"),
            messaging_pb2.FetchResponse,
        )
        with althing.Client(NOWHERE, timeout=0.1) as cut_off:
            self.assertRaises(althing.UnavailableError, cut_off.put, "key", "")
        self.assertRaises(althing.ClosedError, cut_off.put, "key", "")

    def test_dangerous_mistakes_are_rejected(self):
        self.assertRaises(TypeError, althing.Client, ENDPOINT, username="anna")
        self.assertRaises(ValueError, althing.Client, ENDPOINT, tls=althing.Tls())
        self.assertRaises(TypeError, self.client.put, "key", None)
        self.assertRaises(TypeError, self.client.transact, lambda _: asyncio.sleep(0))
        self.assertRaises(RuntimeError, self.client.transact(lambda transaction: transaction).put, "key", "")
        barrier = althing.Barrier(lambda: sqlite3.connect(":memory:", isolation_level=None), "sqlite")
        self.assertRaisesRegex(ValueError, "autocommit", barrier.run, althing.Call("saga", "step"), print)

    def test_a_handler_whose_body_would_not_run_is_rejected_at_the_start(self):
        def generator(*_):
            yield

        async def async_generator(*_):
            yield

        async def coroutine(*_):
            pass

        class Generator:
            def __call__(self, *_):
                yield

        generators = (generator, async_generator, Generator())
        for client, handlers in ((self.client, (*generators, coroutine)), (self.client._client, generators)):
            for handler in handlers:
                self.assertRaises(TypeError, client.consume, "unused", "test", handler)
                self.assertRaises(TypeError, client.process, "unused", "test", handler)
                self.assertRaises(TypeError, client.participate, "unused", handler)
        # A wrapper hides the kind of a function until it is called.
        self.assertRaises(TypeError, self.client.transact, lambda _: generator())
        self.assertRaises(TypeError, self.client.transact, lambda _: async_generator())
        self.assertEqual(list(self.client.transact(lambda _: (each for each in "a"))), ["a"])


class AsyncioTest(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        asyncio.get_running_loop().set_debug(False)
        self.client = await self.enterAsyncContext(althing.aio.Client([NOWHERE, ENDPOINT], timeout=60))

    async def until_waiting(self, lock, count):
        while (await look(self.client, lock)).waiting_total != count:
            pass

    async def test_a_cancelled_waiter_leaves_the_queue(self):
        async with self.client.lock("queue"):
            waiter = asyncio.ensure_future(self.client.lock("queue"))
            await self.until_waiting("queue", 1)
            waiter.cancel()
            await self.until_waiting("queue", 0)

    async def test_stopping_a_consumer_costs_no_attempt(self):
        await create_topic(self.client, "stops")
        messages = asyncio.Queue()
        for text in "012":
            await self.client.publish("stops", text)
        for text in "012":
            async with self.client.consume("stops", "test", messages.put):
                message = await messages.get()
            self.assertEqual((message.text, message.attempt), (text, 1))

    async def test_close_ends_everything_that_runs(self):
        before = asyncio.all_tasks()
        await release(self.client, "closing", "1")
        await self.client.follow("shop", "closing", int)
        await self.client.register("closing", althing.Instance("10.0.0.1", 1))
        self.client.participate("closing", print)
        lock = await self.client.lock("closing")
        waiting = asyncio.gather(self.client.lock("closing"), anext(self.client.watch("quiet")), return_exceptions=True)
        await self.until_waiting("closing", 1)

        await self.client.close()

        self.assertEqual([type(error) for error in await waiting], [althing.ClosedError] * 2)
        self.assertTrue(lock.lost.is_set())
        if ending := asyncio.all_tasks() - before:
            self.assertEqual((await asyncio.wait(ending, timeout=30))[1], set())
