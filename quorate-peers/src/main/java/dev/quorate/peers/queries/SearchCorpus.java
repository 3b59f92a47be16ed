package dev.quorate.peers.queries;

import java.util.SplittableRandom;
import java.util.stream.Collectors;

/// Generated documents and queries. Words have Zipf frequencies, and vectors lie around 100
/// centres. A number determines each text and vector; queries use negative ones.
final class SearchCorpus {
    static final int DIMENSIONS = 32;

    private static final int VOCABULARY = 20_000;
    private static final int CENTRES = 100;

    private SearchCorpus() {}

    static String text(int document) {
        return words(document, 10 + document % 40);
    }

    static String words(int number, int count) {
        return new SplittableRandom(number)
                .doubles(count)
                .mapToObj(uniform -> "w" + (int) Math.pow(VOCABULARY, uniform))
                .collect(Collectors.joining(" "));
    }

    static float[] vector(int number) {
        SplittableRandom noise = new SplittableRandom(number).split();
        SplittableRandom centre = new SplittableRandom(noise.nextInt(CENTRES));
        float[] vector = new float[DIMENSIONS];
        for (int i = 0; i < DIMENSIONS; i++) {
            vector[i] = (float) (centre.nextGaussian() + noise.nextGaussian());
        }
        return vector;
    }
}
