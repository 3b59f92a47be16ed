package dev.quorate.internal.listener.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.Bytes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Patterns match the same texts as in Redis.
class GlobTest {
    @ParameterizedTest
    @CsvSource({
        "*,'',true",
        "'','',true",
        "'',a,false",
        "h?llo,hello,true",
        "h?llo,hllo,false",
        "h*llo,heeeello,true",
        "h[ae]llo,hallo,true",
        "h[ae]llo,hillo,false",
        "h[^e]llo,hello,false",
        "h[^e]llo,hbllo,true",
        "h[a-b]llo,hbllo,true",
        "h[b-a]llo,hallo,true",
        "h[a-b]llo,hcllo,false",
        "user:*:name,user:1:2:name,true",
        "user:*:name,user:1:names,false",
        "*a*b*c*,xaybzcw,true",
        "*a*b*c*,xaybzw,false",
        "a\\*c,a*c,true",
        "a\\*c,abc,false",
        "[\\]a],],true",
        "[ab,b,true",
        "a\\,a\\,true",
        "[a-,-,true",
        "[],a,false",
    })
    void patternMatchesLikeInRedis(String pattern, String text, boolean expected) {
        Glob glob = new Glob(Bytes.utf8(pattern));
        assertThat(glob.matches(Bytes.utf8(text))).isEqualTo(expected);
    }
}
