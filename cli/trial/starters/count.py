# Increments a counter ROUNDS times while holding a lease.
# It has a deliberate bug. Run the trial to find it.
import json, os, sys, time, urllib.request

LAB, NAME, ROUNDS = os.environ["LAB"], os.environ["NAME"], int(os.environ["ROUNDS"])


def ask(path, body):
    # Retries network errors and 5xx responses with exponential backoff. Exits on a 4xx.
    headers = {"User-Agent": "fencepost-starter"}
    request = urllib.request.Request(f"{LAB}/{path}", json.dumps(body).encode(), headers)
    delay = 0.05
    while True:
        try:
            return json.load(urllib.request.urlopen(request, timeout=5))
        except OSError as error:
            if 400 <= getattr(error, "code", 0) < 500:
                sys.exit(f"HTTP {error.code}: {error.read().decode()}")
        time.sleep(delay)
        delay = min(delay * 2, 5)


def one_round():
    grant = ask("leases/job/acquire", {"holder": NAME, "ttl_ms": 2000})
    if grant["outcome"] != "granted":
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


for _ in range(ROUNDS):
    backoff = 0.1
    while not one_round():
        time.sleep(backoff)
        backoff = min(backoff * 2, 5)
