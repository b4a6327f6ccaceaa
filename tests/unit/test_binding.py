"""The C binding: parsing of declarations, and checks of arguments against them."""

from __future__ import annotations

import ctypes
import re

import numpy as np
import pytest
from scipy.special import ndtri

from journeysim import compiled
from journeysim.compiled import binding, build, market_loops
from journeysim.compiled.binding import KEY_DTYPE, RuleCallback, Struct, call, make_struct_dtype
from journeysim.compiled.declarations import CDeclarations, read_declarations

COMMENTS = [
    "// people who wait",
    "// int64_t removed; } Old;",
    "// this /* does not open a comment",
    "// the customer's place",
    "/* double removed; // } */",
    "/* several\n * lines; } */",
]


@pytest.fixture
def declare(monkeypatch):
    """Return a function that replaces the library's declarations with those of a C snippet."""
    caches = (
        binding.parse_struct_fields,
        binding.make_struct_dtype,
        binding._match_fields,
        binding._prepare_struct,
        binding._prepare_function,
    )

    def use_source(source):
        parsed = CDeclarations(source)
        monkeypatch.setattr(binding, "read_declarations", lambda: parsed)
        for cache in caches:
            cache.cache_clear()

    yield use_source
    for cache in caches:
        cache.cache_clear()


class Example(Struct):
    """A struct that each test declares in its own way."""


def make_story_fields(**changes):
    words = {name: np.arange(3, dtype=np.uint32) for name in ("low", "high", "day")}
    people = {name: np.arange(3, dtype=np.int32) for name in ("sender", "audience")}
    return {**words, **people, "stories": 3, **changes}


def raises_type_error(message):
    return pytest.raises(TypeError, match=re.escape(message))


@pytest.mark.parametrize("comment", COMMENTS)
def test_comments_after_every_line_of_the_sources_change_no_declaration(comment, tmp_path, monkeypatch):
    original = read_declarations()
    for path in build.list_sources():
        code = re.sub(r"/\*.*?\*/", "", path.read_text(encoding="utf-8"), flags=re.DOTALL)
        (tmp_path / path.name).write_text(code.replace("\n", f" {comment}\n"), encoding="utf-8")
    monkeypatch.setattr(build, "SOURCE_DIR", tmp_path)
    commented = read_declarations.__wrapped__()
    assert commented.structs.keys() == original.structs.keys() >= {"QueueRules", "EngineInputs"}
    assert commented.functions.keys() == original.functions.keys() >= {"simulate_days"}
    for struct, (body,) in original.structs.items():
        if "LIST(" not in body:  # growable lists stay inside the C library
            assert commented.parse_fields(struct) == original.parse_fields(struct)
    for function in original.functions:
        assert commented.parse_signature(function) == original.parse_signature(function)


def test_comment_markers_in_strings_are_ignored():
    source = 'const char *a = "/*"; typedef struct { double x; } Example; const char *b = "*/";'
    assert CDeclarations(source).parse_fields("Example") == {"x": "double"}


def test_fields_are_parsed_regardless_of_layout_and_qualifiers():
    source = """
        typedef struct tag
        {
            const int64_t *first, count,
                * second;
            double const* restrict values;
            unsigned int flags;
        }  Example ;"""
    assert list(CDeclarations(source).parse_fields("Example").items()) == [
        ("first", "int64_t*"),
        ("count", "int64_t"),
        ("second", "int64_t*"),
        ("values", "double*"),
        ("flags", "unsigned int"),
    ]


@pytest.mark.parametrize(
    "field", ["float speed", "unsigned int speed", "int64_t speed[4]", "int64_t speed : 3", "Other speed"]
)
def test_unsupported_field_type_is_refused_by_struct_and_field_name(declare, field):
    declare(f"typedef struct {{ int64_t size; {field}; }} Example;")
    with raises_type_error("Example.speed: unsupported C type"):
        make_struct_dtype("Example")
    with raises_type_error("Example.speed: unsupported C type"):
        Example(size=1, speed=2)


@pytest.mark.parametrize("field", ["float *speed", "double **speed"])
def test_unsupported_array_type_is_refused_by_struct_and_field_name(declare, field):
    declare(f"typedef struct {{ {field}; }} Example;")
    with raises_type_error("Example.speed: unsupported C type"):
        Example(speed=np.zeros(2))


@pytest.mark.parametrize(
    ("source", "message"),
    [
        ("typedef struct { int (*hook)(int); } Example;", "Example: cannot parse the C declaration"),
        ("", "Example: expected one C struct with this name, found 0"),
        ("typedef struct { double x; } Example;" * 2, "found 2"),
    ],
)
def test_unreadable_missing_or_ambiguous_struct_is_refused(source, message):
    with raises_type_error(message):
        CDeclarations(source).parse_fields("Example")


def test_structs_are_padded_as_in_c(declare):
    declare("typedef struct { int32_t small; double large; int32_t last; } Example;")
    dtype = make_struct_dtype("Example")
    assert ([dtype.fields[name][1] for name in dtype.names], dtype.itemsize) == ([0, 8, 16], 24)
    struct = Example(small=-1, large=2.5, last=7)._as_parameter_._obj
    assert ctypes.sizeof(struct) == 24
    assert np.frombuffer(struct, dtype).tolist() == [(-1, 2.5, 7)]


def test_every_parsed_function_is_exported_by_the_library():
    functions = read_declarations().functions
    assert functions["simulate_days"][0] == "int64_t"
    assert [name for name in functions if not hasattr(binding.load_library(), name)] == []


def test_struct_names_its_missing_and_unknown_fields():
    fields = make_story_fields(people=9)
    del fields["day"]
    with raises_type_error("StoryKeys: missing field 'day', unknown field 'people'"):
        market_loops.StoryKeys(**fields)


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"stories": 3.0}, "StoryKeys.stories: expected an integer for int64_t, got float"),
        ({"stories": None}, "StoryKeys.stories: expected an integer for int64_t, got NoneType"),
        ({"low": [0, 1, 2]}, "StoryKeys.low: expected an array of uint32 for uint32_t*, got list"),
        ({"low": np.zeros(3)}, "StoryKeys.low: expected an array of uint32, got an array of float64"),
        ({"low": np.zeros(6, np.uint32)[::2]}, "StoryKeys.low: expected a C-contiguous array"),
    ],
)
def test_struct_refuses_values_of_the_wrong_type(changes, message):
    assert market_loops.StoryKeys(**make_story_fields()).stories == 3
    with raises_type_error(message):
        market_loops.StoryKeys(**make_story_fields(**changes))


def test_a_copy_of_a_struct_changes_only_the_given_fields_and_checks_them():
    stories = market_loops.StoryKeys(**make_story_fields())
    other = stories.replace(stories=2, low=np.array([1, 0, 2], np.uint32))
    expected = market_loops.StoryKeys(**make_story_fields(stories=2, low=other.low, high=other.high))
    fields = [(s.stories, s.low, s.high) for s in (each._as_parameter_._obj for each in (other, expected))]
    assert fields[0] == fields[1]
    assert (stories.stories, stories._as_parameter_._obj.stories, other.stories) == (3, 3, 2)
    with raises_type_error("StoryKeys.low: expected an array of uint32, got an array of float64"):
        stories.replace(low=np.zeros(3))


def test_none_is_a_null_pointer_in_a_struct(declare):
    declare("typedef struct { const double *values; } Example;")
    assert Example(values=None)._as_parameter_._obj.values is None


def test_callback_field_takes_only_its_own_prototype(declare):
    declare("typedef int64_t RuleCallback(int64_t length); typedef struct { RuleCallback *rule; } Example;")
    assert Example(rule=RuleCallback(lambda n: n + 1))._as_parameter_._obj.rule(2**40) == 2**40 + 1
    assert not Example(rule=RuleCallback())._as_parameter_._obj.rule
    for wrong in (abs, ctypes.PYFUNCTYPE(ctypes.c_double, ctypes.c_int64)(float), np.zeros(1)):
        with raises_type_error("Example.rule: expected a RuleCallback"):
            Example(rule=wrong)


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ((np.ones(2),), "fill_normal_deviates(): expected 3 arguments (out, p, size), got 2"),
        ((np.ones(2), 2, 2), "expected 3 arguments (out, p, size), got 4"),
        (
            (np.ones(2), 2.0),
            "fill_normal_deviates() argument 'size': expected an integer for int64_t, got float",
        ),
        ((np.ones(2), np.ones(1)), "argument 'size': expected an integer for int64_t, got ndarray"),
        ((2, 2), "argument 'p': expected an array of float64 for double*, got int"),
        ((None, 2), "argument 'p': expected an array of float64 for double*, got NoneType"),
        ((np.ones(2, np.float32), 2), "argument 'p': expected an array of float64, got an array of float32"),
        ((np.ones(2, np.dtype(float).newbyteorder()), 2), "argument 'p': expected an array of float64"),
        ((np.ones(4)[::2], 2), "argument 'p': expected a C-contiguous array"),
    ],
)
def test_wrong_arguments_are_refused_before_the_call_even_after_a_correct_one(arguments, message):
    out, p = np.zeros(2), np.array([0.3, 0.99])
    assert call("fill_normal_deviates", out, p, 2) == 0
    with raises_type_error(message):
        call("fill_normal_deviates", out, *arguments)
    assert out == pytest.approx(ndtri(p))


def test_numbers_are_converted_to_the_declared_type():
    p = np.empty(1)
    for t, degrees in ((1, 1), (np.float32(1), np.int64(1))):
        p[0] = 0
        call("find_two_sided_p", p, t, degrees)
        assert p[0] == pytest.approx(0.5)  # the quartiles of the Cauchy distribution are -1 and 1
    with raises_type_error("argument 't': expected a number for double, got str"):
        call("find_two_sided_p", p, "1", 1)


def test_empty_array_can_have_any_dtype():
    assert compiled.find_customers(np.array([]), np.array([]), np.array([])).size == 0


def test_struct_pointer_takes_only_the_declared_struct():
    stories = market_loops.StoryKeys(**make_story_fields())
    assert market_loops.match_stories(stories, stories, 3).tolist() == [0, 1, 2]
    with raises_type_error("argument 'in': expected a ReplayArgs struct for ReplayArgs*, got StoryKeys"):
        compiled.replay_queue(stories)


def test_array_of_structs_needs_the_dtype_of_the_declared_struct():
    constant = np.array([(compiled.Family.CONSTANT, 0, 0, 0, 0, 4.0, 0, 0)], compiled.DISTRIBUTION_DTYPE)
    u, values, number = np.full(1, 0.5), np.zeros(1), np.zeros(1, np.int64)
    assert compiled.look_up_minutes(u, constant, values, number).tolist() == [4.0]
    with raises_type_error("argument 'distributions': expected an array of"):
        compiled.look_up_minutes(u, np.zeros(1, KEY_DTYPE), values, number)


def test_unknown_function_and_unsupported_return_type_are_refused(declare):
    declare("EXPORT double halve(double x) { return x / 2; }")
    with raises_type_error("triple: the C sources export no function with this name"):
        call("triple", 1.0)
    with raises_type_error("halve(): unsupported C return type 'double'"):
        call("halve", 1.0)
