// A lock is never released
// A flag in a row keeps two workers from building one report at once.
import { clients, row, rule } from "fencepost";

const report = row({ isLocked: false, isBuilt: false });

async function build() {
  await report.write({ isLocked: true }, { where: { isLocked: false } });
  try {
    await report.write({ isBuilt: true });
  } finally {
    await report.write({ isLocked: false });
  }
}

clients({ A: build, B: build });
rule("The report gets built", () => report.isBuilt, { atEnd: true });
