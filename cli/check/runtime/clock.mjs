// Makes every JavaScript clock read virtual time. `sql.mjs` does the same for SQLite.

/** Where virtual time starts. Like the present, it fits in 32 bits as seconds. */
export const EPOCH = Date.UTC(2030, 0);

const RealDate = Date;
export const realNow = Date.now;

/** Virtual time, in milliseconds since 1970. Like the clock on Cloudflare, it stands still while code runs. */
export const clock = { now: EPOCH };
const now = () => clock.now;

function installDate() {
  RealDate.now = now;
  globalThis.Date = new Proxy(RealDate, {
    apply: () => String(new RealDate(now())),
    construct: (target, args, subclass) => Reflect.construct(target, args.length > 0 ? args : [now()], subclass),
  });
  RealDate.prototype.constructor = Date;
}

function installTemporal() {
  const { Now, Instant } = Temporal;
  const instant = () => Instant.fromEpochMilliseconds(now());
  const zoned = (zone = Now.timeZoneId()) => instant().toZonedDateTimeISO(zone);
  Object.assign(Now, {
    instant,
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (/** @type {string} */ zone) => zoned(zone).toPlainDateTime(),
    plainDateISO: (/** @type {string} */ zone) => zoned(zone).toPlainDate(),
    plainTimeISO: (/** @type {string} */ zone) => zoned(zone).toPlainTime(),
  });
}

function installIntl() {
  const { prototype } = Intl.DateTimeFormat;
  const { formatToParts } = prototype;
  const getFormat = Object.getOwnPropertyDescriptor(prototype, "format")?.get;
  prototype.formatToParts = function (date = now()) {
    return formatToParts.call(this, date);
  };
  Object.defineProperty(prototype, "format", {
    get() {
      return (date = now()) => getFormat?.call(this)(date);
    },
  });
}

function installPerformance() {
  const mark = performance.mark.bind(performance);
  const measure = performance.measure.bind(performance);
  performance.now = now;
  performance.mark = (name, options) => mark(name, { startTime: now(), ...options });
  performance.measure = (name, start, end) => {
    const options = /** @type {PerformanceMeasureOptions} */ (typeof start === "object" ? start : { start, end });
    const hasEnd = options.end !== undefined || options.duration !== undefined;
    return measure(name, hasEnd ? options : { ...options, end: now() });
  };
}

installDate();
installTemporal();
installIntl();
installPerformance();
