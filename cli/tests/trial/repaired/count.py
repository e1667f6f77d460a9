# The starter of the same name, repaired: an id for each request, and the version that was read.
import json, os, time, urllib.request

LAB, NAME, ROUNDS = os.environ["LAB"], os.environ["NAME"], int(os.environ["ROUNDS"])


def ask(path, body):
    while True:
        try:
            request = urllib.request.Request(f"{LAB}/{path}", json.dumps(body).encode())
            return json.load(urllib.request.urlopen(request, timeout=5))
        except OSError:  # no answer, or 503: ask again
            time.sleep(0.05)


def one_round(id):
    grant = ask("leases/job/acquire", {"holder": NAME, "ttl_ms": 2000, "request_id": id})
    if grant["outcome"] != "granted" or grant["ttl_ms"] == 0:
        time.sleep(0.1)
        return False
    mine = {"lease": "job", "token": grant["token"]}
    if ask("resources/ledger/claim", mine)["outcome"] != "claimed":
        return False
    read = ask("resources/ledger/read", {**mine, "key": "counter"})
    if read["outcome"] != "value":
        return False
    value = (read["value"] or 0) + 1
    write = {**mine, "key": "counter", "value": value, "write_id": id, "if_version": read["version"]}
    answer = ask("resources/ledger/write", write)
    ask("leases/job/release", {"token": grant["token"]})
    return answer["outcome"] in ("applied", "duplicate")


done, attempt, began = 0, 0, time.time_ns()
while done < ROUNDS:
    attempt += 1
    done += one_round(f"{NAME}.{began}.{attempt}")
