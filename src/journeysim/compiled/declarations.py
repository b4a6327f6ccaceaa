"""Parser for the structs, typedefs and exported function signatures in the C sources.

The parser understands only the plain declarations that the sources use. A type is represented as a string
without qualifiers, such as ``int64_t`` or ``double*``. `binding` decides which types Python can pass.
"""

from __future__ import annotations

import re
from functools import cache
from typing import NamedTuple

from journeysim.compiled.build import list_sources

# Literals are matched too, so that comment markers inside them are ignored.
_COMMENT_OR_LITERAL = re.compile(r"""/\*.*?\*/|//[^\n]*|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'""", re.DOTALL)
_QUALIFIER = re.compile(r"\b(?:const|restrict|volatile)\b")
_DECLARATOR = re.compile(r"(?P<base>[^*()]*?)(?P<stars>[* ]*)\b(?P<name>[A-Za-z_]\w*) ?(?P<suffix>[\[:].*)?")
_STRUCT = re.compile(r"typedef\s+struct\s*\w*\s*\{([^{}]*)\}\s*(\w+)\s*;")
_ARRAY_TYPEDEF = re.compile(r"typedef\s+(\w+)\s+(\w+)\s*\[[^\]]*\]\s*;")
_FUNCTION = re.compile(r"(EXPORT|typedef)\s+(\w+[\s*]+)(\w+)\s*\(([^()]*)\)\s*[{;]")


class CSignature(NamedTuple):
    """Return type and parameter types of a C function."""

    result: str
    parameters: dict[str, str]  # type by name, in order


class CDeclarations:
    """Declarations found in C source text.

    Structs and signatures are parsed on request, so those that Python never uses can contain any C type.

    Attributes
    ----------
    structs : the bodies of the ``typedef struct`` declarations with each name.
    array_typedefs : the element type of each array typedef, such as ``typedef double Row[128]``.
    functions, callbacks : return type and parameter list of each ``EXPORT`` function and function typedef.
    """

    def __init__(self, source: str) -> None:
        code = _COMMENT_OR_LITERAL.sub(" ", source)
        self.structs: dict[str, list[str]] = {}
        for body, name in _STRUCT.findall(code):
            self.structs.setdefault(name, []).append(body)
        self.array_typedefs: dict[str, str] = {name: base for base, name in _ARRAY_TYPEDEF.findall(code)}
        self.functions: dict[str, tuple[str, str]] = {}
        self.callbacks: dict[str, tuple[str, str]] = {}
        for keyword, result, name, parameters in _FUNCTION.findall(code):
            found = self.functions if keyword == "EXPORT" else self.callbacks
            found[name] = "".join(result.split()), parameters

    def parse_fields(self, struct: str) -> dict[str, str]:
        """Return the C type of each field of a struct, in declaration order.

        Raises
        ------
        TypeError
            unless exactly one struct has this name and all of its fields can be parsed.
        """
        bodies = self.structs.get(struct, [])
        if len(bodies) != 1:
            raise TypeError(f"{struct}: expected one C struct with this name, found {len(bodies)}")
        return _parse_declarations(struct, bodies[0].split(";"))

    def parse_signature(self, name: str) -> CSignature:
        """Return the parameter and return types of a C function or function typedef.

        Raises
        ------
        TypeError
            if there is no such function or one of its parameters cannot be parsed.
        """
        declaration = self.functions.get(name) or self.callbacks.get(name)
        if declaration is None:
            raise TypeError(f"{name}: the C sources export no function with this name")
        result, parameters = declaration
        declarations = [] if parameters.strip() == "void" else parameters.split(",")
        return CSignature(result, _parse_declarations(name, declarations))


def _parse_declarations(owner: str, declarations: list[str]) -> dict[str, str]:
    """Return the type of each name in declarations such as ``const double *low, high``."""
    types = {}
    for declaration in filter(str.strip, declarations):
        base = ""
        for declarator in _QUALIFIER.sub(" ", declaration).split(","):
            match = _DECLARATOR.fullmatch(" ".join(declarator.split()))
            if match is None or not (base := base or match["base"]):
                raise TypeError(f"{owner}: cannot parse the C declaration {declaration.strip()!r}")
            types[match["name"]] = base + "*" * match["stars"].count("*") + (match["suffix"] or "")
    return types


@cache
def read_declarations() -> CDeclarations:
    """Return the declarations of all C sources of the library."""
    return CDeclarations("\n".join(path.read_text(encoding="utf-8") for path in list_sources()))
