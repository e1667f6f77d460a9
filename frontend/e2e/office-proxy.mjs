// A proxy in front of a test server that passes HTTP and interferes with WebSockets.

import { once } from "node:events";
import { createServer, request } from "node:http";
import { connect } from "node:net";
import { pipeline } from "node:stream";

/**
 * `mode` can be changed at any time:
 * - `reject` responds to an upgrade with 403.
 * - `hang` never responds to it.
 * - `mute` completes the handshake and drops every frame.
 * - `allow` passes everything.
 *
 * `requests` lists the HTTP requests to the API.
 */
export async function officeProxy(target, mode) {
  const { hostname, port } = new URL(target);
  const sockets = new Set();
  const proxy = { mode, requests: [] };

  const server = createServer((incoming, outgoing) => {
    const { method, url: path, headers } = incoming;
    if (path.startsWith("/api/")) proxy.requests.push(`${method} ${path}`);
    const upstream = request({ hostname, port, method, path, headers, agent: false }, (response) => {
      outgoing.writeHead(response.statusCode, response.headers);
      pipeline(response, outgoing, () => {});
    });
    upstream.on("error", () => outgoing.destroy());
    outgoing.on("close", () => upstream.destroy());
    incoming.pipe(upstream);
  });
  server.on("connection", (socket) => sockets.add(socket.on("close", () => sockets.delete(socket))));
  server.on("upgrade", ({ url, headers }, client) => {
    client.on("error", () => {});
    if (proxy.mode === "hang") return;
    if (proxy.mode === "reject") return client.end("HTTP/1.1 403 Forbidden\r\ncontent-length: 0\r\n\r\n");

    const upstream = connect(port, hostname).on("error", () => {});
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
    upstream.write(`GET ${url} HTTP/1.1\r\n${lines.join("")}\r\n`);
    const relay = (from, to) => from.on("data", (bytes) => proxy.mode === "mute" || to.write(bytes));
    upstream.once("data", (bytes) => {
      client.write(proxy.mode === "mute" ? bytes.subarray(0, bytes.indexOf("\r\n\r\n") + 4) : bytes);
      relay(upstream, client);
      relay(client, upstream);
    });
    upstream.on("close", () => client.destroy());
    client.on("end", () => upstream.end()).on("close", () => upstream.destroy());
  });

  await once(server.listen(0, "127.0.0.1"), "listening");
  proxy.url = `http://127.0.0.1:${server.address().port}`;
  proxy.close = () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return proxy;
}
