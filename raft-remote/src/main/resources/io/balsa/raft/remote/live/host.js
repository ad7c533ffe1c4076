// The overview of a host: polls its totals and one page of its groups.
const POLL_MILLIS = 2000;
const TIMEOUT_MILLIS = 10000;

const find = (id) => document.getElementById(id);
const count = (number) => number.toLocaleString("en");

let query = "";
let next = null;
let latestRequest = 0;

async function fetchJson(path) {
  // fetch refuses a base URL that contains credentials.
  const url = new URL(path, location.origin + location.pathname);
  const response = await fetch(url, { cache: "no-store", signal: AbortSignal.timeout(TIMEOUT_MILLIS) });
  const json = await response.json();
  if (!response.ok) throw new Error(json.error);
  return json;
}

async function refresh() {
  const request = ++latestRequest;
  const [host, page] = await Promise.allSettled([fetchJson("../host"), fetchJson(`../host/groups?${query}`)]);
  if (request !== latestRequest) return;
  setText(find("connection"), page.value ? "live" : "reconnecting");
  find("connection").classList.toggle("live", Boolean(page.value));
  if (page.value) drawGroups(page.value);
  if (host.value) {
    drawHost(host.value);
  } else {
    setText(find("verdict"), "No report from the host");
    setText(find("reason"), host.reason.message);
  }
}

function drawHost({ id, cluster, live, totals, problems, members }) {
  document.title = `Balsa: host ${id}`;
  setText(find("whose"), `cluster ${cluster}`);
  setText(find("verdict"), live ? `Host ${id} leads ${count(totals.leaders)} of ${count(totals.groups)} groups` : `Host ${id} is stopped`);
  setText(find("reason"), `${count(totals.quiescent)} quiescent, ${count(totals.leaderless)} without a leader, `
    + `${count(totals.stopped)} stopped.${totals.draining ? " The host is draining." : ""}`);
  setText(find("problems"), problems.map((problem) => problem.sentence).join("\n"));
  const peers = members.filter((member) => member.id !== id && /^https?:\/\//.test(member.clientAddress));
  drawEach(find("hosts"), "a", peers, (link, peer) => setLink(link, `Host ${peer.id}`, `${peer.clientAddress}/ui/`));
}

function drawGroups(page) {
  next = page.next;
  find("next").disabled = next === null;
  find("empty").hidden = page.groups.length > 0;
  drawEach(find("groups"), "tr", page.groups, (row, replica) => {
    const { group, state, term, leaderId, commitIndex, appliedIndex, members, problem } = replica;
    const hosts = members?.map((member) => member.id).join(", ");
    row.classList.toggle("problem", Boolean(problem));
    drawEach(row, "td", [group, state, term, leaderId, commitIndex, appliedIndex, hosts, problem], (cell, value) => {
      if (cell.cellIndex === 0) drawEach(cell, "a", [group], (link) => setLink(link, group, `?group=${group}`));
      else setText(cell, value ?? "");
    });
  });
}

/** Reuses the children, so that focus and selection survive a refresh. */
function drawEach(parent, tag, values, draw) {
  while (parent.children.length > values.length) parent.lastElementChild.remove();
  values.forEach((value, i) => draw(parent.children[i] ?? parent.appendChild(document.createElement(tag)), value));
}

function setLink(link, text, target) {
  setText(link, text);
  link.href = target;
}

function setText(element, value) {
  if (element.textContent !== String(value)) element.textContent = value;
}

function showFrom(group) {
  find("from").value = group;
  query = `only=${find("only").value}&from=${group}`;
  refresh();
}

async function poll() {
  if (!document.hidden) await refresh();
  setTimeout(poll, POLL_MILLIS);
}

find("filter").addEventListener("submit", (event) => {
  event.preventDefault();
  showFrom(find("from").valueAsNumber);
});
find("only").addEventListener("change", () => showFrom(0));
find("next").addEventListener("click", () => showFrom(next));
poll();
