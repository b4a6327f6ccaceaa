#!/bin/sh
# tools/install.sh LOCK: install the packages in LOCK into .venv, creating it with Python 3.15 or newer.
# If LOCK is requirements.lock, which includes the build backend, journeysim itself is installed too.
# Called by make. To choose the interpreter, use `make PYTHON=/path/to/python run`.
set -eu
cd "$(dirname "$0")/.."
venv=.venv
lock=${1:-requirements.lock}

version_of() {
    "$1" -c 'import sys; print("%d.%d" % sys.version_info[:2])' 2>/dev/null || true
}

new_enough() {
    "$1" -c 'import sys; sys.exit(sys.version_info < (3, 15))' 2>/dev/null
}

has_venv() {
    "$1" -c 'import venv, ensurepip' 2>/dev/null
}

# Try python3 before the versioned names, because it is the user's default.
if [ -n "${PYTHON:-}" ]; then
    set -- "$PYTHON"
else
    set -- python3 python3.15
    # The system's build of the same version is optimised, unlike a default build from source such as pyenv's.
    system=/usr/bin/python3
    if new_enough $system && has_venv $system && [ "$(version_of $system)" = "$(version_of python3)" ]; then
        set -- $system
    fi
fi
too_old="" without_venv="" chosen=""
for candidate in "$@"; do
    version=$(version_of "$candidate")
    [ -n "$version" ] || continue
    if ! new_enough "$candidate"; then
        too_old="$too_old, $candidate is $version"
    elif ! has_venv "$candidate"; then
        without_venv="$without_venv, $candidate ($version)"
    else
        chosen=$candidate
        break
    fi
done

if ! new_enough "$venv/bin/python" || ! "$venv/bin/python" -m pip --version >/dev/null 2>&1; then
    if [ -z "$chosen" ]; then
        {
            if [ -n "$without_venv" ]; then
                echo "Python is new enough but has no venv module:${without_venv#,}."
                echo "On Debian or Ubuntu: apt-get install python3-venv   (elsewhere: the package with venv and ensurepip)."
            elif [ -n "$too_old" ]; then
                echo "journeysim needs Python 3.15 or newer; found:${too_old#,}."
            else
                echo "journeysim needs Python 3.15 or newer; none was found as: $*."
            fi
            echo "To use a different Python, run: make PYTHON=/path/to/python3.15 run"
        } >&2
        exit 1
    fi
    echo "Creating $venv with $chosen ($version)"
    "$chosen" -m venv --clear "$venv"
fi

log=$venv/install.log
pip="$venv/bin/python -m pip install --no-deps --no-compile" # modules are compiled on first import

fail() {
    echo "pip could not install the required packages. The full output is in $log, which ends with:" >&2
    grep -v '^WARNING: Location' "$log" | tail -n 15 >&2
    exit 1
}

lines() { # count the log lines that start with the pattern $1
    grep -cE "^($1)" "$log" || true
}

# Print a one-line progress summary, because pip's own output is long and shows no overall progress.
how_far() {
    did=Fetched count=$(lines 'Collecting|Processing|Requirement already')
    if [ "$(lines 'Installing collected')" != 0 ]; then
        new=$(find "$venv"/lib/python*/site-packages -maxdepth 1 -name '*.dist-info' -newer "$venv/begun" | wc -l)
        did=Installed count=$((new + $(lines 'Requirement already')))
    fi
    echo "$did $count of $(($(grep -c == "$lock") - $(lines Ignoring))) packages"
}

install_with_pip() {
    touch "$venv/begun"
    $pip --progress-bar off --require-hashes -r "$lock" >"$log" 2>&1 &
    trap 'kill $! 2>/dev/null; exit 130' INT TERM
    while kill -0 $! 2>/dev/null; do
        if [ -t 1 ]; then
            sleep 1
            printf '\r  %-40s' "$(how_far)"
        else
            sleep 5
            echo "  $(how_far)"
        fi
    done
    [ ! -t 1 ] || echo
    wait $! || fail
}

# The development packages include uv, which is several times faster than pip. It does not read pip's
# settings, so pip does the work if they name a mirror, and also if uv fails.
install_with_uv() {
    [ -n "${FOR_DEVELOPMENT:-}" ] || return 1
    if "$venv/bin/python" -m pip config list | grep -qE '\.(index-url|no-index|proxy)='; then
        return 1
    fi
    awk '/^[^ ]/ { wanted = /^uv==/ } wanted' requirements-dev.lock >"$venv/uv.lock"
    $pip --require-hashes -r "$venv/uv.lock" &&
        "$venv/bin/uv" pip install --python "$venv/bin/python" --no-deps --require-hashes -r "$lock"
}

# The C library needs no packages, so it compiles while they download. If that fails, the build hook
# tries again with ziglang's compiler, and reports any error.
compile_library() {
    "$venv/bin/python" -c 'import runpy
build = runpy.run_path("src/journeysim/compiled/build.py")
build["compile_variants"](build["get_library_path"]())'
}
if [ "$lock" = requirements.lock ]; then
    compile_library >/dev/null 2>&1 &
    compiling=$!
fi

echo "Installing the packages in $lock into $venv"
install_with_uv >"$log" 2>&1 || install_with_pip

if [ "$lock" = requirements.lock ]; then
    if ! wait "$compiling"; then
        echo "Installing a C compiler, as this machine has none that works (100 MB)"
        $pip --require-hashes -r requirements-compiler.lock >"$log" 2>&1 || fail
    fi
    echo "Installing journeysim itself"
    $pip --no-build-isolation --editable . >"$log" 2>&1 || fail
    # Do a small run now to compile the imported modules, so that the user's first run starts quickly.
    "$venv/bin/python" -m journeysim run journeys/classic-bank.yaml --replications 2 --runs-dir "$venv/first" >"$log" 2>&1 || true
fi
