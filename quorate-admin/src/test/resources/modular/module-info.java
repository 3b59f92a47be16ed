module acme {
    requires dev.quorate.admin;
    requires java.net.http;

    opens acme to
            com.fasterxml.jackson.databind;
}
