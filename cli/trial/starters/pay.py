# Transfers $10 from account a to account b for each order.
# It has a deliberate bug. Run the trial to find it.
import json, os, sys, time, urllib.request

LAB, ORDERS = os.environ["LAB"], os.environ["ORDERS"].split()
LEGS = [{"account": "a", "delta": -10}, {"account": "b", "delta": 10}]


def ask(path, body):
    # Retries network errors and 5xx responses with exponential backoff. Exits on a 4xx.
    headers = {"User-Agent": "fencepost-starter"}
    request = urllib.request.Request(f"{LAB}/{path}", json.dumps(body).encode(), headers)
    delay = 0.05
    while True:
        try:
            return json.load(urllib.request.urlopen(request, timeout=10))
        except OSError as error:
            if 400 <= getattr(error, "code", 0) < 500:
                sys.exit(f"HTTP {error.code}: {error.read().decode()}")
        time.sleep(delay)
        delay = min(delay * 2, 5)


for order in ORDERS:
    ask(f"transactions/{order}/run", {"legs": LEGS})
