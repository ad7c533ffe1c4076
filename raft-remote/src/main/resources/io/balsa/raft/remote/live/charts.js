const SVG = "http://www.w3.org/2000/svg";
const WINDOW = 60_000;
const STEP = 500;
const [WIDTH, HEIGHT] = [600, 110];

/** Throughput and latency of the last minute. Where nobody led, that is marked. */
export class Charts {
  constructor(parent, cluster) {
    this.cluster = cluster;
    this.samples = [];
    this.millis = [];
    this.throughput = new Chart(parent, "Entries committed", "per second", (sample) => sample.rate);
    this.latency = new Chart(parent, "Commit latency", "ms, median", (sample) => sample.millis);
  }

  clear() {
    this.samples = [];
  }

  /** Takes what a leader has measured. */
  measure(node) {
    if (node.role === "leader") this.millis.push(...(node.commitMillis ?? []));
  }

  draw() {
    const time = performance.now();
    const last = this.samples.at(-1);
    if (last && time - last.time < STEP - 20) return;
    const commit = this.cluster.commit;
    const before = this.samples.at(-2) ?? last;
    const rate = before?.commit ? Math.max(0, commit - before.commit) / ((time - before.time) / 1000) : 0;
    const sorted = this.millis.sort((a, b) => a - b);
    this.samples.push({ time, commit, rate, millis: sorted[sorted.length >> 1], led: this.cluster.leader > 0 });
    this.millis = [];
    while (this.samples[0].time < time - WINDOW) this.samples.shift();
    this.throughput.draw(this.samples, time);
    this.latency.draw(this.samples, time);
  }
}

class Chart {
  constructor(parent, title, unit, valueOf) {
    this.valueOf = valueOf;
    const figure = parent.appendChild(document.createElement("figure"));
    const caption = figure.appendChild(document.createElement("figcaption"));
    const name = caption.appendChild(document.createElement("span"));
    name.textContent = title;
    this.value = caption.appendChild(document.createElement("b"));
    caption.append(` ${unit}`);
    const svg = figure.appendChild(document.createElementNS(SVG, "svg"));
    svg.setAttribute("viewBox", `0 0 ${WIDTH} ${HEIGHT}`);
    svg.setAttribute("preserveAspectRatio", "none");
    svg.setAttribute("aria-hidden", "true"); // the number above says it
    [this.bands, this.area, this.line] = ["leaderless", "area", "line"].map((className) => {
      const path = svg.appendChild(document.createElementNS(SVG, "path"));
      path.setAttribute("class", className);
      return path;
    });
    this.scale = figure.appendChild(document.createElement("p"));
    this.scale.className = "scale";
  }

  draw(samples, now) {
    const top = niceAbove(Math.max(1, ...samples.map((sample) => this.valueOf(sample) ?? 0)));
    const x = (sample) => (WIDTH * (1 - (now - sample.time) / WINDOW)).toFixed(1);
    const y = (sample) => (HEIGHT - 2 - ((HEIGHT - 6) * this.valueOf(sample)) / top).toFixed(1);
    let line = "";
    let area = "";
    let run = [];
    const end = () => {
      if (run.length > 0) {
        const path = run.map((sample) => `${x(sample)} ${y(sample)}`).join("L");
        line += `M${path}h${run.length > 1 ? 0 : 3}`; // one alone would not be seen
        area += `M${x(run[0])} ${HEIGHT}L${path}L${x(run.at(-1))} ${HEIGHT}Z`;
      }
      run = [];
    };
    for (const sample of samples) this.valueOf(sample) === undefined ? end() : run.push(sample);
    end();
    this.line.setAttribute("d", line);
    this.area.setAttribute("d", area);
    this.bands.setAttribute("d", samples.slice(1).map((sample, i) =>
      sample.led ? "" : `M${x(samples[i])} 0H${x(sample)}V${HEIGHT}H${x(samples[i])}Z`).join(""));
    const value = samples.map(this.valueOf).filter((known) => known !== undefined).at(-1);
    this.value.textContent = value === undefined ? "–" : value < 10 ? value.toFixed(1) : Math.round(value);
    this.scale.textContent = top;
  }
}

function niceAbove(value) {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * [1, 2, 5, 10].find((step) => step * power >= value);
}
