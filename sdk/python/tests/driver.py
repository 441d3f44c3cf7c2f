"""The driver for the suite of all SDKs; see sdk/suite/README.md. Its argument is `blocking` or `asyncio`."""

import asyncio
import inspect
import logging
import os
import signal
import sys
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import urlsplit

import althing

printing = threading.Lock()


def say(*words):
    with printing:
        print(" ".join(str(word) for word in words).replace("\n", " ").strip(), flush=True)


def saga_of(saga_id, participant, *actions):
    target = f"worker:{participant}"
    steps = [althing.Step(f"s{i}", target, action, f"undo-{action}", saga_id) for i, action in enumerate(actions)]
    return althing.Saga(saga_id, steps, application="suite")


class Unprintable(Exception):
    def __str__(self):
        raise self


FAILURES = {
    "exception": ValueError,
    "cancelled": asyncio.CancelledError,
    "system-exit": SystemExit,
    "keyboard-interrupt": KeyboardInterrupt,
    "stop-iteration": StopIteration,
    "generator-exit": GeneratorExit,
    "base-exception": BaseException,
    "unprintable": Unprintable,
}


class Script:
    """What a callback does, from a text of the form ID.ENDING or ID.ENDING.GATE."""

    def __init__(self, handle, folder, text, attempt):
        say("event", handle, "begin", text, attempt)
        self.id, self.ending, *gate = text.split(".")
        self.gate = Path(folder, *gate) if gate else None

    def is_waiting(self):
        return self.gate and not self.gate.exists()

    def finish(self):
        while self.is_waiting():
            time.sleep(0.02)
        if self.ending == "crash":
            os._exit(1)
        if self.ending != "return":
            raise FAILURES[self.ending](self.id)

    async def finish_in_loop(self):
        while self.is_waiting():
            await asyncio.sleep(0.02)
        if self.ending == "cancelled":
            asyncio.current_task().cancel(self.id)
            await asyncio.Event().wait()
        self.finish()


class Blocking:
    """Lets the commands call the blocking client directly."""

    client = althing.Client

    def call(self, function, *arguments, **options):
        return function(*arguments, **options)

    def handler(self, function):
        return function

    def iterate(self, source, action):
        for item in source:
            action(item)

    def scripted(self, begin):
        """Returns a handler. `begin` returns its script, and the key that its step increments."""

        def handle(argument, step=None):
            script, key = begin(argument)
            if step:
                step.put(key, str(int(step.get(key) or 0) + 1))
            script.finish()

        return handle

    def leave(self, awaited):
        """Prepares the return of the main thread, after which another thread waits for these workers."""
        for worker in awaited:
            threading.Thread(target=worker.wait).start()


class Asyncio:
    """Lets the commands call the asyncio client in an event loop."""

    client = althing.aio.Client

    def __init__(self):
        self.loop = asyncio.new_event_loop()
        self.loop.set_default_executor(ThreadPoolExecutor(64))
        self.awaited = self.loop.create_future()
        self.thread = threading.Thread(target=self.run)
        self.thread.start()

    def run(self):
        async def main():
            for worker in await self.awaited:
                await worker.wait()

        with asyncio.Runner(loop_factory=lambda: self.loop) as runner:
            runner.run(main())

    def call(self, function, *arguments, **options):
        async def call():
            result = function(*arguments, **options)
            return await result if inspect.isawaitable(result) else result

        return asyncio.run_coroutine_threadsafe(call(), self.loop).result()

    def handler(self, function):
        return lambda *arguments: asyncio.to_thread(function, *arguments)

    def iterate(self, source, action):
        async def iterate():
            async for item in source:
                action(item)

        self.call(iterate)

    def scripted(self, begin):
        async def handle(argument, step=None):
            script, key = begin(argument)
            if step:
                step.put(key, str(int(await step.get(key) or 0) + 1))
            await script.finish_in_loop()

        return handle

    def leave(self, awaited):
        self.loop.call_soon_threadsafe(self.awaited.set_result, awaited)
        if not awaited:
            self.thread.join()


class Commands:
    """Has one public method for each command."""

    def __init__(self, form):
        self.form = form
        self.call = form.call
        self.handles = {}
        self.permits = threading.Semaphore(0)
        self.client = None

    def connect(self, urls, *settings):
        options = dict(setting.split("=", 1) for setting in settings)
        options.update({name: int(options[name]) for name in ("timeout", "ttl") if name in options})
        if "ca" in options:
            options["tls"] = althing.Tls(options.pop("ca"))
        self.ttl = options.get("ttl", 15)
        self.client = self.form.client(urls, **options)

    def close(self):
        self.handles.clear()
        if self.client:
            self.call(self.client.close)

    def stop(self, name):
        handle = self.handles.pop(name)
        if not inspect.isasyncgen(handle):
            self.call(handle.close)

    def put(self, key, value):
        return self.call(self.client.put, key, value)

    def get(self, key):
        return self.call(self.client.get, key)

    def delete(self, key):
        self.call(self.client.delete, key)

    def list(self, prefix):
        return " ".join(f"{key}={value.decode()}" for key, value in self.call(self.client.scan, prefix).values.items())

    def add(self, key, amount):
        return self.call(self.client.transact, self.form.handler(lambda step: self._add(step, key, int(amount))))

    def watch(self, name, prefix, revision):
        def describe(event):
            change = f"delete {event.key}" if event.value is None else f"put {event.key} {event.value.decode()}"
            return f"{change} {event.revision}"

        self._report(name, self.client.watch(prefix, int(revision)), describe)

    def lock(self, name, lock):
        return self._hold(name, self.call(self.client.lock, lock))

    def trylock(self, name, lock):
        try:
            return self._hold(name, self.call(self.client.lock, lock, wait=0))
        except althing.LockedError:
            return None

    def campaign(self, name, election, value):
        return self._hold(name, self.call(self.client.campaign, election, value))

    def held(self, name):
        return str(name in self.handles and self.handles[name].held).lower()

    def leader(self, election):
        return self.call(self.client.leader, election)

    def follow(self, name, application, file, client_id, folder):
        view = self.call(self.client.follow, application, file, str, client_id=client_id, folder=folder)
        self._report(name, view, lambda text: f"config {text}")

    def register(self, name, service, host, port):
        self.handles[name] = self.call(self.client.register, service, althing.Instance(host, int(port)))

    def discover(self, name, service):
        view = self.call(self.client.discover, service)
        self._report(name, view, lambda instances: "instances " + " ".join(sorted(each.address for each in instances)))

    def publish(self, topic, text):
        self.call(self.client.publish, topic, text)

    def consume(self, name, topic, group):
        def handle(message):
            say("event", name, "message", message.text, message.attempt)
            if message.text == "flaky" and message.attempt == 1:
                raise RuntimeError("flaky")

        self.handles[name] = self.call(self.client.consume, topic, group, self.form.handler(handle))

    def process(self, name, topic, group):
        def handle(message, step):
            say("event", name, "step", message.text)
            self._add(step, f"{topic}/count/{message.text}", 1)
            self._add(step, f"{topic}/total", 1)
            run = f"{message.text}-{uuid.uuid4().hex}"
            step.publish(f"{topic}-out", run)
            step.start_saga(saga_of(run, f"{topic}-worker", "ship"))
            if message.text.startswith("hold") and message.attempt == 1:
                say("event", name, "holding", message.text)
                self.permits.acquire()

        handler = self.form.handler(handle)
        self.handles[name] = self.call(self.client.process, topic, group, handler, processing_time=self.ttl)

    def proceed(self):
        self.permits.release()

    def saga(self, *words):
        self.call(self.client.start_saga, saga_of(*words))

    def outcome(self, saga_id):
        return "committed" if self.call(self.client.wait_for_saga, saga_id) else "rolled-back"

    def participate(self, name, participant, database=None):
        barrier = barrier_at(database) if database else None

        def work(call, cursor):
            if cursor:
                cursor.execute("INSERT INTO effects (saga, action) VALUES (%s, %s)", (call.saga, call.action))
            if call.action == "refuse":
                raise althing.Refusal("refused")

        def handle(call):
            say("event", name, "call", call.saga, call.action, call.input.decode())
            if barrier:
                barrier.run(call, lambda cursor: work(call, cursor))
            else:
                work(call, None)
            if call.action == "flaky" and call.attempt == 1:
                raise RuntimeError("flaky")

        self.handles[name] = self.call(self.client.participate, participant, self.form.handler(handle))

    def endings(self):
        return " ".join(FAILURES).replace("unprintable", "unprintable=Unprintable")

    def callbacks(self):
        return "consume process participate parse"

    def exits(self):
        return "return return-while-waiting"

    def script(self, handle, kind, name, concurrency, folder):
        def begin_message(message):
            script = Script(handle, folder, message.text, message.attempt)
            return script, f"{name}/count/{script.id}"

        def begin_call(call):
            script = Script(handle, folder, call.action, call.attempt)
            if call.attempt > 1:
                script.ending = "return"
            return script, None

        def parse(text):
            Script(handle, folder, text, 1).finish()
            return text

        if kind == "parse":
            started = self.call(self.client.follow, name, "settings", parse, client_id=name, folder=folder)
        elif kind == "participate":
            handler = self.form.scripted(begin_call)
            started = self.call(self.client.participate, name, handler, concurrency=int(concurrency))
        else:
            options = {"concurrency": int(concurrency), "processing_time": self.ttl}
            started = self.call(getattr(self.client, kind), name, name, self.form.scripted(begin_message), **options)
        self.handles[handle] = started

    def sell(self, name, topic):
        def handle(order, step):
            say("event", name, "run")
            self._add(step, f"{topic}/sold", 1)
            step.publish(f"{topic}-out", order.text)
            step.start_saga(saga_of(f"{topic}-{order.text}", f"{topic}-worker", "ship"))

        self.handles[name] = self.call(self.client.process, topic, topic, self.form.handler(handle), concurrency=16)

    def _add(self, transaction, key, amount):
        total = int(self.call(transaction.get, key) or 0) + amount
        transaction.put(key, str(total))
        return total

    def _event(self, name, handle, text):
        if self.handles.get(name) is handle:
            say("event", name, text)

    def _hold(self, name, lock):
        def report():
            self.call(lock.lost.wait)
            self._event(name, lock, "lost")

        self.handles[name] = lock
        threading.Thread(target=report, daemon=True).start()
        return lock.token

    def _report(self, name, source, describe):
        def report():
            try:
                self.form.iterate(source, lambda item: self._event(name, source, describe(item)))
            except althing.CompactedError:
                self._event(name, source, "compacted")
            except althing.ClosedError:
                pass

        self.handles[name] = source
        threading.Thread(target=report, daemon=True).start()


def barrier_at(database):
    url = urlsplit(database)
    options = {"user": url.username, "host": url.hostname, "port": url.port, "database": url.path[1:]}
    if url.scheme == "mysql":
        import pymysql

        barrier = althing.Barrier(lambda: pymysql.connect(**options, ssl_disabled=True), "mysql")
    else:
        import pg8000.dbapi

        barrier = althing.Barrier(lambda: pg8000.dbapi.connect(**options, ssl_context=False), "postgresql")
    barrier.create_table()
    return barrier


def serve(commands):
    """Executes commands. Returns the argument of `exit`, or None at the end of the input."""
    for line in sys.stdin:
        command, *arguments = line.rstrip("\n").split(" ")
        if command == "exit":
            say("ok")
            return arguments[0]
        try:
            result = getattr(commands, command)(*arguments)
            say("ok", result.decode() if isinstance(result, bytes) else "" if result is None else result)
        except althing.AlthingError as error:
            say("error", "unknown" if isinstance(error, althing.UnknownOutcomeError) else "failed", error)
    return None


def main():
    logging.basicConfig(format="%(asctime)s %(levelname)s %(message)s", level=logging.INFO)
    # The parent may have passed the signal on as ignored.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    form = {"blocking": Blocking, "asyncio": Asyncio}[sys.argv[1]]()
    commands = Commands(form)
    awaited = []
    try:
        way = serve(commands)
        if way is None:
            commands.close()
            # A normal exit would wait for the threads of `asyncio.to_thread` that still hold their messages.
            os._exit(0)
        if way == "return-while-waiting":
            awaited = [handle for handle in commands.handles.values() if hasattr(handle, "wait")]
    except KeyboardInterrupt:
        commands.close()
    finally:
        form.leave(awaited)


if __name__ == "__main__":
    main()
