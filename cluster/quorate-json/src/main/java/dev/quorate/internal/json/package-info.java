/// The JSON format of services, behind [dev.quorate.node.Json]. Not a part of the API.
@NullMarked
package dev.quorate.internal.json;

import org.jspecify.annotations.NullMarked;
