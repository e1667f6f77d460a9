// Formats virtual time, for the terminal and the storage panel.

/**
 * Returns `12.50 s` below two minutes, then `1:29:00.50`, then `31 days 13:59:00.30`.
 *
 * @param {number} ms since the schedule started
 */
export function formatTime(ms) {
  if (ms < 120_000) return `${(ms / 1000).toFixed(2)} s`;
  const days = Math.floor(ms / 86_400_000);
  const clock = new Date(ms % 86_400_000).toISOString().slice(11, 22);
  if (days === 0) return clock.replace(/^0/, "");
  return `${days} ${days === 1 ? "day" : "days"} ${clock}`;
}
