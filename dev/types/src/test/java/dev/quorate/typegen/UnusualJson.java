package dev.quorate.typegen;

import dev.quorate.typegen.UnusualTypes.AnnotatedParameter;
import dev.quorate.typegen.UnusualTypes.Atomics;
import dev.quorate.typegen.UnusualTypes.Circle;
import dev.quorate.typegen.UnusualTypes.Numbers;
import dev.quorate.typegen.UnusualTypes.OldTimes;
import dev.quorate.typegen.UnusualTypes.OneParameter;
import dev.quorate.typegen.UnusualTypes.Optionals;
import dev.quorate.typegen.UnusualTypes.Orders;
import dev.quorate.typegen.UnusualTypes.Prefixes;
import dev.quorate.typegen.UnusualTypes.Required;
import dev.quorate.typegen.UnusualTypes.Retired;
import dev.quorate.typegen.UnusualTypes.Single;
import dev.quorate.typegen.UnusualTypes.Stages;
import dev.quorate.typegen.UnusualTypes.Subtypes;
import dev.quorate.typegen.UnusualTypes.Times;
import dev.quorate.typegen.UnusualTypes.Tree;
import dev.quorate.typegen.UnusualTypes.TwoConstructors;
import dev.quorate.typegen.UnusualTypes.Untyped;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// JSON that other programs or clients may have left in logs and rows, by its type.
final class UnusualJson {
    private UnusualJson() {}

    static List<Map.Entry<Class<?>, String>> texts() {
        List<Map.Entry<Class<?>, String>> all = new ArrayList<>();
        for (String field : List.of("a", "c", "d", "e", "f", "g", "h", "i", "j")) {
            for (String value : List.of("null", "\"\"", "\"7\"", "1.9", "200", "true", "1e2")) {
                all.add(Map.entry(Numbers.class, "{\"%s\":%s}".formatted(field, value)));
            }
        }
        add(
                all,
                Numbers.class,
                "{}",
                "{'c':1} x",
                "{'c':1}{}",
                "{'c':1,'c':2}",
                "{'other':1}",
                "{'other':0}",
                "{'d':99999999999999999999}");
        add(
                all,
                Single.class,
                "'a'",
                "{'text':1.50}",
                "{'text':true}",
                "{'text':['a']}",
                "{'text':{}}",
                "[]",
                "{'text':'\\ud83d'}");
        add(all, Optionals.class, "{}", "{'text':null,'a':null,'b':'','c':'NaN'}", "{'a':1.5}");
        add(all, Atomics.class, "{}", "{'a':null,'d':null}");
        add(
                all,
                Stages.class,
                "{'stage':1}",
                "{'stage':'1'}",
                "{'stage':'fresh'}",
                "{'stage':'LOST'}",
                "{'stage':'?'}",
                "{'stage':''}",
                "{'stage':' NEW'}",
                "{'next':{'0':'NEW'}}",
                "{'all':[null]}");
        add(
                all,
                Times.class,
                "{'a':1.5,'h':-1.5,'e':1,'f':2}",
                "{'b':'2026-01-02','c':'03:04','d':'2026-01-02T03:04','g':'03:04Z','k':'2026-01','j':'2026'}",
                "{'b':'2026-01-02T03:04:05Z'}",
                "{'b':20000}",
                "{'d':'2026-01-02T03:04:05Z'}",
                "{'a':'2026-01-02T03:04:05+0100'}",
                "{'a':'12'}",
                "{'a':'','b':''}",
                "{'l':0}",
                "{'l':11}",
                "{'l':12}",
                "{'l':'3'}",
                "{'l':'May'}");
        add(
                all,
                OldTimes.class,
                "{'date':'2026-01-02T03:04:05.000+00:00','calendar':'2026-01-02'}");
        add(
                all,
                Tree.class,
                "{}",
                "{'tree':null}",
                "{'tree':[1.50,1e2,12345678901234567890,0.10000000000000000001]}");
        add(
                all,
                Untyped.class,
                "{'value':[1.50,1e2,12345678901234567890,{'a':1,'b':2}],'number':1.50}",
                "{'value':" + "[".repeat(600) + "]".repeat(600) + "}");
        add(
                all,
                Orders.class,
                "{'set':['a','b','a',null],'map':{'a':1,'b':null,'a':2}}",
                "{'set':[ 'a','b'],'map':{\t'a':1,'b':2}}",
                "{'set':'a'}",
                "{'sorted':[null]}");
        add(all, Retired.class, "{'former':1,'old':2}");
        add(all, Required.class, "{}", "{'a':1}", "{'a':null,'b':null}");
        add(
                all,
                Subtypes.class,
                "{'shapes':[{'radius':1,'type':'Circle'}]}",
                "{'shapes':[{'type':'Square','side':1}]}",
                "{'shapes':[{'radius':1}]}",
                "{'shape':null}");
        add(all, Circle.class, "{'radius':1}", "{'type':'Circle','radius':1}");
        add(all, Prefixes.class, "{'a':1,'tle':2}");
        add(all, OneParameter.class, "'a'", "{'text':'a'}");
        add(all, AnnotatedParameter.class, "1", "{'count':1}");
        add(all, TwoConstructors.class, "{'a':1}");
        return all;
    }

    private static void add(List<Map.Entry<Class<?>, String>> all, Class<?> type, String... texts) {
        Stream.of(texts).forEach(text -> all.add(Map.entry(type, text.replace('\'', '"'))));
    }
}
