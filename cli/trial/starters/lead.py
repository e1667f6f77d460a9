# Holds a lease for SECONDS seconds and writes between renewals.
# It has a deliberate bug: it keeps writing when renewals get no response.
import json, os, sys, time, urllib.request

LAB, NAME, TTL = os.environ["LAB"], os.environ["NAME"], int(os.environ["TTL"])
delay = 0.05


def ask(path, body):
    # Sends one request. Backs off after a network error or 5xx response. Exits on a 4xx.
    global delay
    headers = {"User-Agent": "fencepost-starter"}
    request = urllib.request.Request(f"{LAB}/{path}", json.dumps(body).encode(), headers)
    try:
        response = json.load(urllib.request.urlopen(request, timeout=5))
        delay = 0.05
        return response
    except OSError as error:
        if 400 <= getattr(error, "code", 0) < 500:
            sys.exit(f"HTTP {error.code}: {error.read().decode()}")
    time.sleep(delay)
    delay = min(delay * 2, 5)
    return {"outcome": "no response"}


end = time.monotonic() + int(os.environ["SECONDS"])
grant = ask("leases/job/acquire", {"holder": NAME, "ttl_ms": TTL, "request_id": NAME})
mine = {"lease": "job", "token": grant["token"]}
ask("resources/ledger/claim", mine)
renewed = time.monotonic()
while time.monotonic() < end:
    if time.monotonic() > renewed + TTL / 3000:
        renewed = time.monotonic()
        renewal = {"holder": NAME, "token": grant["token"], "ttl_ms": TTL}
        if ask("leases/job/renew", renewal)["outcome"] == "lost":
            break
    ask("resources/ledger/write", {**mine, "key": "leader", "value": int(time.time())})
    time.sleep(0.1)
