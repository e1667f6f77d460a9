# Increments a counter ROUNDS times while holding a lease.
# It has a deliberate bug. Run the trial to find it.
import json, os, time, urllib.request

LAB, NAME, ROUNDS = os.environ["LAB"], os.environ["NAME"], int(os.environ["ROUNDS"])


def ask(path, body):
    while True:
        try:
            request = urllib.request.Request(f"{LAB}/{path}", json.dumps(body).encode())
            return json.load(urllib.request.urlopen(request, timeout=5))
        except OSError:  # no response, or 503: retry
            time.sleep(0.05)


def one_round():
    grant = ask("leases/job/acquire", {"holder": NAME, "ttl_ms": 2000})
    if grant["outcome"] != "granted":
        time.sleep(0.1)
        return False
    mine = {"lease": "job", "token": grant["token"]}
    if ask("resources/ledger/claim", mine)["outcome"] != "claimed":
        return False
    read = ask("resources/ledger/read", {**mine, "key": "counter"})
    if read["outcome"] != "value":
        return False
    value = (read["value"] or 0) + 1
    answer = ask("resources/ledger/write", {**mine, "key": "counter", "value": value})
    ask("leases/job/release", {"token": grant["token"]})
    return answer["outcome"] == "applied"


done = 0
while done < ROUNDS:
    done += one_round()
