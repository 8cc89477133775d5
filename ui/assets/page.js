// Updates the parts of the page that have changed. Without this script, the page shows the state at the time it was opened.
"use strict";
(() => {
  const busy = (part) => {
    const at = document.activeElement;
    const types = part.contains(at) && at.matches("input, textarea, select");
    const selection = getSelection();
    const marks = !selection.isCollapsed && part.contains(selection.anchorNode);
    return types || marks || part.querySelector("[data-touched]") !== null;
  };

  // Returns a key by which a node is found again after it has moved up or down. Rows are identified by their link.
  const keyOf = (node) => {
    if (node.nodeType !== 1) return node.nodeName;
    const leads = node.matches("tr, li") ? node.querySelector("[href]") : node;
    return node.nodeName + (node.id || leads?.getAttribute("href") || leads?.getAttribute("action") || "");
  };
  const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
  const flash = (node) => {
    const at = node.nodeType === 1 ? node : node.parentElement;
    const ground = getComputedStyle(at).getPropertyValue("--info-ground");
    if (!reducedMotion.matches) at.animate([{ backgroundColor: ground }, {}], 1500);
  };
  // Returns the text without digits, because ages change all the time and should not be highlighted.
  const textWithoutDigits = (node) => node.textContent.replace(/\d+/g, "");
  // Attributes that the browser or this script sets. Updates keep them.
  const keptAttributes = ["open", "tabindex", "data-touched", "data-sent", "aria-disabled", "data-shown"];
  const drop = (node) => {
    const next = node.nextSibling;
    node.remove();
    return next;
  };

  // Changes `part` to match `fresh`. Nodes that are the same stay, so focus, scroll position and opened details are kept.
  const update = (part, fresh) => {
    for (const { name, value } of fresh.attributes) {
      if (!keptAttributes.includes(name) && part.getAttribute(name) !== value) part.setAttribute(name, value);
    }
    for (const { name } of [...part.attributes]) {
      if (!keptAttributes.includes(name) && !fresh.hasAttribute(name)) part.removeAttribute(name);
    }
    let at = part.firstChild;
    for (const next of fresh.childNodes) {
      let same = at;
      while (same && keyOf(same) !== keyOf(next)) same = same.nextSibling;
      if (!same) {
        flash(part.insertBefore(document.importNode(next, true), at));
        continue;
      }
      while (at !== same) at = drop(at);
      if (next.nodeType === 1) update(same, next);
      else if (same.data !== next.data) {
        const news = textWithoutDigits(same) !== textWithoutDigits(next);
        same.data = next.data;
        if (news) flash(same);
      }
      at = same.nextSibling;
    }
    while (at) at = drop(at);
  };

  // If the update removes the focused element, its part of the page gets the focus. So keyboard users need not start at the top.
  const updateKeepingFocus = (part, fresh) => {
    const had = part.contains(document.activeElement);
    update(part, fresh);
    if (had && !part.contains(document.activeElement)) {
      part.tabIndex = -1;
      part.focus({ preventScroll: true });
    }
  };

  // Adds and removes whole sections, for example when a site answers for the first time. Sections that are being edited stay.
  const arrange = (page) => {
    let last = document.getElementById("frame-lead");
    for (const fresh of page.querySelectorAll("main > section, #frame-tabs")) {
      let part = document.getElementById(fresh.id);
      if (!part) {
        part = document.importNode(fresh, true);
        last.after(part);
        flash(part);
      }
      last = part;
    }
    for (const part of document.querySelectorAll("main > section")) {
      if (page.getElementById(part.id) || busy(part)) continue;
      if (part.contains(document.activeElement)) document.getElementById("main").focus({ preventScroll: true });
      part.remove();
    }
  };

  // Makes a table a tab stop only if it scrolls.
  const markScrolling = () => {
    for (const box of document.querySelectorAll(".wide")) {
      const scrolls = box.scrollWidth > box.clientWidth;
      for (const [name, value] of [["tabindex", "0"], ["role", "region"], ["aria-label", box.dataset.name]]) {
        if (scrolls) box.setAttribute(name, value);
        else box.removeAttribute(name);
      }
    }
  };
  new ResizeObserver(markScrolling).observe(document.body);

  // Shows the tab that contains the element which the address names, or else the one that is shown already.
  const showTab = () => {
    const named = document.getElementById(location.hash.slice(1));
    const section = named?.closest("[data-tab]") ?? document.querySelector("[data-shown]") ?? document.querySelector("[data-tab]");
    const tab = section?.dataset.tab;
    for (const one of document.querySelectorAll("[data-tab]")) one.toggleAttribute("data-shown", one.dataset.tab === tab);
    for (const link of document.querySelectorAll("#frame-tabs a")) link.ariaCurrent = link.hash === `#${tab}` ? "true" : null;
    return named;
  };
  const follow = () => showTab()?.scrollIntoView({ block: "nearest" });
  addEventListener("hashchange", follow);
  if (document.querySelector(".refusal") === null) follow();
  document.addEventListener("click", (event) => {
    const link = event.target.closest("#frame-tabs a, .actions a[href^='#']");
    if (!link) return;
    event.preventDefault();
    history.replaceState(history.state, "", link.hash);
    const section = showTab();
    if (link.closest("#frame-tabs") || !section) return;

    // A button in the head promises what its section has folded.
    for (const fold of section.querySelectorAll(":scope > details:first-of-type")) fold.open = true;
    section.tabIndex = -1;
    (section.querySelector("textarea, input[type=text]") ?? section).focus({ preventScroll: true });
    section.scrollIntoView({ block: "nearest" });
  });

  document.addEventListener("click", async (event) => {
    const button = event.target.closest("button.copy");
    if (!button) return;
    await navigator.clipboard.writeText(button.previousElementSibling.textContent);
    const words = button.querySelector("span");
    button.dataset.label ??= words.textContent;
    words.textContent = button.dataset.done;
    setTimeout(() => { words.textContent = button.dataset.label; }, 2000);
  });

  // The server may be in another time zone than the reader.
  const localise = (page, needsDate = false) => {
    const two = (number) => String(number).padStart(2, "0");
    const { time, timeToday } = document.body.dataset;
    for (const element of page.querySelectorAll("time")) {
      const at = new Date(element.dateTime);
      const clock = `${two(at.getHours())}:${two(at.getMinutes())}`;
      element.textContent = !needsDate && at.toDateString() === new Date().toDateString()
        ? timeToday.replace("TIME", `${clock}:${two(at.getSeconds())}`)
        : time.replace("YYYY", at.getFullYear()).replace("MM", two(at.getMonth() + 1)).replace("DD", two(at.getDate())).replace("TIME", clock);
    }
  };
  localise(document);
  // Paper is read on other days.
  addEventListener("beforeprint", () => localise(document, true));
  addEventListener("afterprint", () => localise(document));
  const zone = document.getElementById("frame-zone");
  zone.lastElementChild.textContent = Intl.DateTimeFormat().resolvedOptions().timeZone;
  zone.hidden = false;

  const narrow = matchMedia("(max-width: 36rem)");
  const foldMenu = () => document.querySelector(".menu")?.toggleAttribute("open", !narrow.matches);
  narrow.addEventListener("change", foldMenu);
  foldMenu();
  document.addEventListener("keydown", (event) => {
    const search = document.getElementById("frame-search");
    if (event.key !== "/" || !search || event.target.matches("input, textarea, select")) return;
    event.preventDefault();
    search.closest("details").open = true;
    search.focus();
  });

  const showEnded = (ended) => {
    document.body.classList.toggle("ended", ended);
    document.getElementById("frame-ended").hidden = !ended;
  };

  // Of a still page, only the messages are updated, for example because the answer to a form cannot be requested again.
  const { still, polls } = document.querySelector("main").dataset;
  const isStill = still !== undefined;
  const show = (page) => {
    localise(page);
    for (const part of document.querySelectorAll(isStill ? "#frame-messages, #frame-source" : "[data-live]")) {
      const fresh = page.getElementById(part.id);
      if (fresh && !busy(part)) updateKeepingFocus(part, fresh);
    }
    if (isStill) return;
    if (polls !== undefined) document.querySelector("pre:not(:focus)")?.scrollTo({ top: 1e9 });
    document.title = page.title;
    arrange(page);
    showTab();
    markScrolling();
  };

  let running = false;
  let again = false;
  // Browsers abort requests when the user leaves the page. That does not mean that the server has stopped.
  let leaving = false;
  addEventListener("beforeunload", () => {
    leaving = true;
    setTimeout(() => { leaving = false; }, 2000);
  });
  const refresh = async () => {
    if (running) { again = true; return; }
    running = true;
    try {
      const answer = await fetch(isStill ? "/messages" : location.href, { cache: "no-store", redirect: "error", headers: { "Verbund-Update": "1" } });
      // The page of a deleted resource has status 404, but is shown like any other.
      if (answer.ok || answer.status === 404) {
        const page = new DOMParser().parseFromString(await answer.text(), "text/html");
        if (page.documentElement.lang === document.documentElement.lang) show(page);
        // The language was changed in another tab.
        else if (!busy(document.body)) location.reload();
      }
      // A new `verbund ui` on the same port has another name, and a portal has ended the session.
      showEnded(answer.status === 421 || answer.status === 401);
      // Access data must not outlast the session.
      if (answer.status === 401) document.getElementById("access")?.replaceChildren();
    } catch {
      if (!leaving) showEnded(true);
    }
    running = false;
    if (again) { again = false; refresh(); }
  };

  document.addEventListener("input", (event) => { event.target.dataset.touched = ""; });
  // Pressing the button twice must not submit the form twice.
  document.addEventListener("submit", (event) => {
    for (const button of event.target.querySelectorAll("button.main")) button.setAttribute("aria-disabled", "true");
    if (event.target.dataset.sent) event.preventDefault();
    if (event.target.method === "post") event.target.dataset.sent = "yes";
    // Browsers do not restore fields that have autocomplete turned off, so the script does.
    const lines = [...document.querySelectorAll("main input[type=text]")].map(({ id, value }) => [id, value]);
    history.replaceState({ lines }, "");
  });
  addEventListener("pageshow", () => {
    for (const form of document.forms) delete form.dataset.sent;
    for (const [id, value] of history.state?.lines ?? []) {
      const line = document.getElementById(id);
      if (line) line.value = value;
    }
  });
  // A link back to the form goes back in the history instead, so that the form still has the entered values.
  document.addEventListener("click", (event) => {
    const to = event.target.closest("a")?.href;
    if (!to || to !== document.referrer || !location.pathname.startsWith("/answers/")) return;
    event.preventDefault();
    history.back();
  });

  // A page without a menu is for somebody who has no access.
  if (document.querySelector(".menu") === null) return;
  const every = (millis) => setInterval(() => { if (!document.hidden) refresh(); }, millis);
  if (polls !== undefined) every(2000);
  // A portal cannot hold a connection open for each page.
  if (document.body.dataset.portal !== undefined) {
    document.addEventListener("visibilitychange", () => { if (!document.hidden) refresh(); });
    every(15000);

    // Browsers keep whole pages for their Back button, despite no-store. None may return after a sign-out.
    const signedOut = localStorage.getItem("signed-out");
    document.addEventListener("submit", (event) => {
      if (event.target.matches(".sign-out")) localStorage.setItem("signed-out", Date.now());
    });
    addEventListener("pageshow", () => {
      if (localStorage.getItem("signed-out") === signedOut) return;
      document.body.replaceChildren();
      location.reload();
    });
    return;
  }

  let changes = null;
  const listen = () => {
    if (document.hidden) { changes?.close(); changes = null; return; }
    if (changes) return;
    changes = new EventSource("/changes");
    if (polls === undefined) changes.onmessage = refresh;
    changes.onopen = refresh;
    changes.onerror = refresh;
  };
  document.addEventListener("visibilitychange", listen);
  listen();
})();
