# Writes while it is the leader. Uses the Kubernetes Python client's elector (pip install kubernetes).
import json, os, sys, threading, time, urllib.request

from kubernetes import client, config
from kubernetes.leaderelection import electionconfig, leaderelection
from kubernetes.leaderelection.resourcelock.leaselock import LeaseLock

LAB, NAME, TTL = os.environ["LAB"], os.environ["NAME"], int(os.environ.get("TTL", 15_000)) // 1000
SECONDS = int(os.environ.get("SECONDS", 3600))
over = threading.Event()
delay = 0.05


def ask(path, body=None):
    # Sends one request. Backs off after a network error or 5xx response. Exits on a 4xx.
    global delay
    headers = {"User-Agent": "fencepost-starter", "fencepost-from": NAME}
    request = urllib.request.Request(f"{LAB}/{path}", body and json.dumps(body).encode(), headers)
    try:
        response = json.load(urllib.request.urlopen(request, timeout=5))
        delay = 0.05
        return response
    except OSError as error:
        if 400 <= getattr(error, "code", 0) < 500:
            print(f"HTTP {error.code}: {error.read().decode()}", file=sys.stderr, flush=True)
            os._exit(1)  # sys.exit would stop only this thread
    time.sleep(delay)
    delay = min(delay * 2, 5)
    return {"outcome": "no response"}


def lead():
    # The fencing token is the resourceVersion at the start of this term.
    # Read it once, and use it only if this client is the holder.
    lease = client.CoordinationV1Api().read_namespaced_lease("job", "default")
    if lease.spec.holder_identity != NAME:
        return
    mine = {"lease": "job", "token": int(lease.metadata.resource_version)}
    ask("resources/ledger/claim", mine)
    value = ask("resources/ledger/read", {**mine, "key": "work"}).get("value") or 0
    end = time.monotonic() + SECONDS
    while not over.is_set() and time.monotonic() < end:
        value += 1
        written = ask("resources/ledger/write", {**mine, "key": "work", "value": value})
        print(f"{NAME} writes {value}:", written["outcome"], flush=True)
        time.sleep(min(1, TTL / 15))
    os._exit(0)


config.load_kube_config()
election = electionconfig.Config(
    LeaseLock("job", "default", NAME), TTL, TTL * 2 / 3, max(1, TTL * 2 / 15), onstarted_leading=lead, onstopped_leading=over.set
)
elector = threading.Thread(target=leaderelection.LeaderElection(election).run)
elector.start()
# A standby retries forever, so check once a minute that the lab still accepts requests.
while elector.is_alive():
    ask("kubernetes/apis/coordination.k8s.io/v1/leases")
    elector.join(60)
