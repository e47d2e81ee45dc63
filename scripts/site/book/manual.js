// Gives mdbook's theme the roles, names and keyboard access that screen readers and axe-core expect.

/**
 * Sets attributes on all elements that match a selector.
 * @param {string} selector
 * @param {Record<string, string>} attributes
 */
function describe(selector, attributes) {
  for (const element of document.querySelectorAll(selector)) {
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  }
}

/** Replaces the label that opens the table of contents with a button, which keyboards can reach. */
function addSidebarButton() {
  const label = document.getElementById("mdbook-sidebar-toggle");
  if (!label) return;
  const button = document.createElement("button");
  button.className = label.className;
  button.title = "Show or hide the table of contents";
  button.ariaLabel = button.title;
  button.append(...label.children);
  button.addEventListener("click", () => label.click());
  label.after(button);
  label.style.display = "none"; // mdbook's scripts still use the label
}

addSidebarButton();
describe("#mdbook-menu-bar", { role: "banner" });
describe("#mdbook-search-wrapper", { role: "search" });
describe("#mdbook-searchbar", { "aria-label": "Search the manual", placeholder: "Search the manual" });
describe("pre > code, .table-wrapper", { tabindex: "0" }); // they scroll sideways
