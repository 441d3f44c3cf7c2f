"""ClientBarriersTest records the calls with the responses of the Java SDK, and afterwards compares the tables."""

import os

from driver import barrier_at

import althing


def replay(barrier, number, line):
    saga, direction, began, outcome, expected = line.split(" ", 4)

    def work(cursor):
        cursor.execute(f"INSERT INTO effects VALUES ({number})")
        if outcome != "DONE":
            raise (althing.Refusal if outcome == "REFUSED" else RuntimeError)(number)
        return str(number).encode()

    call = althing.Call(saga, "step", is_undo=direction == "BACKWARD", began_millis=int(began))
    try:
        response = f"DONE:{barrier.run(call, work).decode()}"
    except althing.Refusal as refusal:
        response = f"REFUSED:{refusal}"
    except RuntimeError as error:
        response = f"RETRY:{error}"
    assert response == expected, f"call {number}, {line}: got {response}"


if __name__ == "__main__":
    barrier = barrier_at(os.environ["DATABASE"])
    for number, line in enumerate(os.environ["CALLS"].splitlines()):
        replay(barrier, number, line)
