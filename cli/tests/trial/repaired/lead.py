# The starter of the same name, repaired: its time counts from when it asked, and then it stops.
import json, os, time, urllib.request

LAB, NAME, TTL = os.environ["LAB"], os.environ["NAME"], int(os.environ["TTL"])


def ask(path, body):
    try:
        request = urllib.request.Request(f"{LAB}/{path}", json.dumps(body).encode())
        return json.load(urllib.request.urlopen(request, timeout=5))
    except OSError:
        return {"outcome": "no answer"}


end = time.monotonic() + int(os.environ["SECONDS"])
renewed = time.monotonic()
until = renewed + TTL / 1000
grant = ask("leases/job/acquire", {"holder": NAME, "ttl_ms": TTL, "request_id": NAME})
mine = {"lease": "job", "token": grant["token"]}
ask("resources/ledger/claim", mine)
while time.monotonic() < end:
    if time.monotonic() > renewed + TTL / 3000:
        renewed = time.monotonic()
        renewal = {"holder": NAME, "token": grant["token"], "ttl_ms": TTL}
        outcome = ask("leases/job/renew", renewal)["outcome"]
        if outcome == "lost":
            break
        if outcome == "granted":
            until = renewed + TTL / 1000
    if time.monotonic() > until - 0.1:
        break
    ask("resources/ledger/write", {**mine, "key": "leader", "value": int(time.time())})
    time.sleep(0.1)
