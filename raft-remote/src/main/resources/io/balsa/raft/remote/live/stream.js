// Reads the server's event stream. EventSource would hide why the server refuses, give up after a refusal,
// and never notice a connection that has gone silent.
const DATA = "data: ";
const RETRY_MILLIS = 1000;
const TIMEOUT_MILLIS = 5000; // an idle stream sends a comment every second

/** Passes the messages of each chunk, even none, to onChunk. Reconnects for ever, and passes each loss's reason to onLoss. */
export async function follow(url, onChunk, onLoss) {
  for (;;) {
    onLoss(await read(url, onChunk));
    await new Promise((resolve) => setTimeout(resolve, RETRY_MILLIS));
  }
}

/** Reads one connection to its end, and returns why it ended. */
async function read(url, onChunk) {
  const connection = new AbortController();
  const abort = () => connection.abort();
  let timer = setTimeout(abort, TIMEOUT_MILLIS);
  try {
    const response = await fetch(url, { cache: "no-store", signal: connection.signal });
    if (!response.ok) return `The server refuses: ${(await response.json()).error}.`;
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = "";
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      clearTimeout(timer);
      timer = setTimeout(abort, TIMEOUT_MILLIS);
      const lines = (rest + chunk.value).split("\n");
      rest = lines.pop();
      onChunk(lines.filter((line) => line.startsWith(DATA)).map((line) => JSON.parse(line.slice(DATA.length))));
    }
    return "The server closed the connection.";
  } catch {
    return "The browser cannot reach the server.";
  } finally {
    clearTimeout(timer);
    abort();
  }
}
