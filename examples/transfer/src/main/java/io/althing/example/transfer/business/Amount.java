package io.althing.example.transfer.business;

/// The input of a call: an amount for one account or item. Its text form is `ID AMOUNT`.
///
/// @param id the id of an account or an item
/// @param amount the amount in cents or pieces
record Amount(int id, long amount) {
    static Amount parse(String text) {
        String[] parts = text.split(" ");
        return new Amount(Integer.parseInt(parts[0]), Long.parseLong(parts[1]));
    }

    String text() {
        return id + " " + amount;
    }
}
