// A TCP proxy, so that the real client libraries see a broken network.

import { once } from "node:events";
import { connect, createServer } from "node:net";

/** `target` is an option object for `net.connect`. */
export async function startProxy(t, target) {
  const sockets = new Set();
  let isSilent = false;
  let cutsNextReply = false;

  const server = createServer((client) => {
    const upstream = connect(target);
    // A connection that has dropped data stays dead, as after a failed host is replaced.
    let isDead = false;
    for (const [from, to] of [
      [client, upstream],
      [upstream, client],
    ]) {
      sockets.add(from);
      from.on("error", () => {}).on("close", () => isDead || to.destroy());
      from.on("data", (data) => {
        if (from === upstream && cutsNextReply) {
          cutsNextReply = false;
          client.destroy();
        }
        isDead ||= isSilent;
        if (!isDead) to.write(data);
      });
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return {
    port: server.address().port,
    cutNextReply: () => (cutsNextReply = true),
    stopResponding: () => (isSilent = true),
    heal: () => (isSilent = false),
  };
}
