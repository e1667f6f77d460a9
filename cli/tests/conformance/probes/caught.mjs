// Each way to swallow an exception.

function fail() {
  throw new RangeError("hidden");
}
const reject = async () => fail();

export const CAUGHT = {
  "a catch block"() {
    try {
      fail();
    } catch (error) {
      return error.message;
    }
  },
  async "a catch block without a binding, twice"() {
    for (const action of [fail, reject]) {
      try {
        await action();
      } catch {}
    }
  },
  "a catch block that destructures"() {
    try {
      fail();
    } catch ({ message }) {
      return message;
    }
  },
  "a catch block that resets the object"({ ctx }) {
    try {
      fail();
    } catch {
      ctx.abort();
    }
  },
  "catch()": () => reject().catch(() => null),
  "then()": () => reject().then(null, String),
  "Promise.allSettled()": () => Promise.allSettled([reject()]).then(() => null),
  "Promise.any()": () => Promise.any([reject(), 1]),
};
