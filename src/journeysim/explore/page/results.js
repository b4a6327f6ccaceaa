// The sources of the what-if page's results: the local server, or the results stored in an offline page.
// Both pass each snapshot to `showSnapshot`, and a reason for stopping to `showProblem`.

// Results that the server refines while it simulates. At most one request waits for its first snapshot, so that figures
// keep arriving while a slider is dragged. Each request cancels the one before.
class LiveResults {
  isWaiting = false;
  next = null; // the newest request, if it has not been sent yet

  request({ values, option, model }) {
    this.next = new URLSearchParams({ ...values, ...(model && { model }), ...(option && { option }) });
    if (!this.isWaiting) this.send();
  }

  async send() {
    this.controller?.abort();
    const { signal } = (this.controller = new AbortController());
    const query = this.next;
    Object.assign(this, { next: null, isWaiting: true });
    // The server ends a response early if another window asks for results.
    let problem = () => translate("Another window is using the simulation. Click here to continue.");
    try {
      for await (const line of readLines(await fetch(`/explore/results?${query}`, { signal }))) {
        const message = JSON.parse(line);
        if (message.error) {
          problem = () => message.error[state.language];
          break;
        }
        if (message.final) problem = null;
        this.isWaiting = false;
        showSnapshot(message);
        if (this.next) break;
      }
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof TypeError)) throw error;
      problem = () => translate("The simulation has stopped. Start journeysim again, then reload this page.");
    }
    if (signal.aborted) return;
    this.isWaiting = false;
    if (this.next) this.send();
    else if (problem) showProblem(problem);
  }
}

// Yield the newest complete line whenever part of a response arrives. Each line supersedes the lines before it.
async function* readLines(response) {
  if (!response.ok) throw new TypeError(response.statusText);
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = "", part; !(part = await reader.read()).done;) {
    const lines = (rest + part.value).split("\n");
    rest = lines.pop();
    if (lines.length) yield lines.at(-1);
  }
}

// The final results in an offline page, as written by offline.py.
class StoredResults {
  stored = readPack(pageData.pack);

  async request(wanted) {
    const { today, snapshots, towns, failures } = await this.stored;
    const failure = failures.find((each) => isSameWhatIf(each, wanted));
    if (failure) return showProblem(() => failure.error[state.language]);
    const index = snapshots.findIndex((snapshot) => isSameWhatIf(snapshot, wanted));
    if (index < 0) return showProblem(() => translate("This saved page has no room for more options."));
    const addTown = (row, town) => ({ ...row, market: row.market && { ...row.market, town } });
    const snapshot = snapshots[index];
    showSnapshot({ ...snapshot, today: addTown(today, towns[0]), what_if: addTown(snapshot.what_if, towns[index]) });
  }
}

const isSameWhatIf = (one, other) =>
  one.option === other.option && header.sliders.every(({ name }) => one.values[name] === other.values[name]);
