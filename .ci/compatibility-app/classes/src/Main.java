package io.dynamo.json;

/** Prints the verdict on each value of a library or a code generator. */
final class Main {
    private Main() {}

    public static void main(String[] args) {
        Corpus corpus = new Corpus();
        LibraryValues.addTo(corpus);
        GeneratedValues.addTo(corpus);
        System.out.println(corpus.report());
    }
}
