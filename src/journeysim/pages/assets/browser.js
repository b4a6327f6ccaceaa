// Warn if the browser lacks a feature that the pages use. This script must run in old browsers, so it is plain ES5.

(function () {
  var runsScripts = window.DecompressionStream && [].toSorted && CanvasRenderingContext2D.prototype.roundRect;
  if (runsScripts && CSS.supports("selector(:has(a))")) return;
  var text = "This browser is too old for this page. Please use Chrome or Edge 110, Firefox 121, Safari 16.4 or newer.";
  var words = JSON.parse(document.getElementById("document").textContent).words;
  var warning = document.createElement("p");
  warning.textContent = text;
  for (var language in words) warning.textContent += " " + (words[language][text] || "");
  warning.setAttribute("role", "alert");
  warning.className = "old-browser";
  warning.onclick = function () {
    document.body.removeChild(warning);
  };
  document.body.appendChild(warning);
})();
