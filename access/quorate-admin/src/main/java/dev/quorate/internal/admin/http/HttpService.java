package dev.quorate.internal.admin.http;

/// Some routes of the admin interface.
public interface HttpService {
    /// Adds the handlers of the routes.
    void routing(HttpRules rules);
}
