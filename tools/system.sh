#!/bin/sh
# Install the system packages that the figure and page tests need: a font with Chinese glyphs, and a browser.
# This script never fails. If the packages cannot be installed, those tests are skipped with a message.
set -u

missing=""
find /usr/share/fonts /usr/local/share/fonts "$HOME/.fonts" "$HOME/.local/share/fonts" -name 'NotoSansCJK*' 2>/dev/null |
    grep -q . || missing="$missing fonts-noto-cjk"
command -v chromium >/dev/null || command -v chromium-browser >/dev/null ||
    command -v google-chrome >/dev/null || missing="$missing chromium"
# The tests prefer this build, which opens a page in a fraction of the time.
command -v chromium-headless-shell >/dev/null || missing="$missing chromium-headless-shell"

if [ -z "$missing" ]; then
    echo "system: fonts and browser are already installed"
    exit 0
fi
if ! command -v apt-get >/dev/null; then
    echo "system: apt-get not found; install the equivalents of these Debian packages:$missing. Tests that need them will be skipped."
    exit 0
fi
if [ "$(id -u)" != 0 ]; then
    echo "system: not root; run: sudo apt-get install --no-install-recommends$missing. Tests that need them will be skipped."
    exit 0
fi

# One package that this distribution lacks would make apt-get refuse all the others.
drop_unavailable() {
    available=""
    for package in $missing; do
        if apt-cache show "$package" 2>/dev/null | grep -q '^Version:'; then
            available="$available $package"
        else
            echo "system: this distribution has no $package"
        fi
    done
    missing=$available
    [ -n "$missing" ] || exit 0
}

echo "system: installing$missing"
log=$(mktemp)
trap 'rm -f "$log"' EXIT
# shellcheck disable=SC2086  # word splitting is intended
if apt-get update -qq >"$log" 2>&1 </dev/null && drop_unavailable &&
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $missing >"$log" 2>&1 </dev/null; then
    # Clear matplotlib's font cache so that it finds the new fonts.
    rm -f "${MPLCONFIGDIR:-${XDG_CACHE_HOME:-$HOME/.cache}/matplotlib}"/fontlist-*.json
    echo "system: installed$missing"
else
    tail -n 5 "$log"
    echo "system: apt-get could not install$missing. Tests that need them will be skipped."
fi
