// Shows that an upload is running. Wrangler's own progress is at a log level that also lists every file.

const REPORT_MS = 10_000;

const reportInterruption = () => console.error("\nThe upload was interrupted. To finish, run the same command again.");

/**
 * @template T
 * @param {() => Promise<T>} upload
 */
export async function withProgress(upload) {
  const start = performance.now();
  console.log("Uploading the Worker and the site's files…");
  const report = () => console.log(`  Still uploading after ${Math.round((performance.now() - start) / 1000)} s`);
  const timer = setInterval(report, REPORT_MS);
  process.on("exit", reportInterruption);
  try {
    return await upload();
  } finally {
    clearInterval(timer);
    process.off("exit", reportInterruption);
  }
}
